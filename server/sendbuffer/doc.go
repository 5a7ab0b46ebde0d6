// Package sendbuffer bounds what the kernel holds for clients that do not read. The kernel keeps these bytes even after
// a connection is closed, and no other limit of the program counts them. It works only on Linux; other systems keep
// their defaults.
package sendbuffer
