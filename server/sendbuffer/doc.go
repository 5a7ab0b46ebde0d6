// Package sendbuffer bounds what the kernel holds for a client that does not read. The kernel keeps these bytes even
// after the connection is closed, and no limit of the program counts them. Only Linux has both options; other systems
// keep their defaults.
package sendbuffer
