//! An engine for Parley: one node of a Raft cluster. Your code is in raft.rs.

pub mod disk;
pub mod json;
pub mod messages;
pub mod parley;
pub mod raft;

#[cfg(target_arch = "wasm32")]
mod glue;

#[cfg(test)]
mod cluster;
#[cfg(test)]
mod tests;
