// Package cputime measures CPU time for benchmarks. Unlike real time, it hardly depends on what else the computer does.
package cputime
