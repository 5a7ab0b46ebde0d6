//! A complete Raft as an engine for Parley. raft.rs is all of it. The other files are those of the skeleton.

pub mod raft;

#[path = "../../../cmd/parley/templates/rust/src/disk.rs"]
pub mod disk;
#[path = "../../../cmd/parley/templates/rust/src/json.rs"]
pub mod json;
#[path = "../../../cmd/parley/templates/rust/src/messages.rs"]
pub mod messages;
#[path = "../../../cmd/parley/templates/rust/src/parley.rs"]
pub mod parley;

#[cfg(target_arch = "wasm32")]
#[path = "../../../cmd/parley/templates/rust/src/glue.rs"]
mod glue;

#[cfg(test)]
#[path = "../../../cmd/parley/templates/rust/src/cluster.rs"]
mod cluster;
#[cfg(test)]
#[path = "../../../cmd/parley/templates/rust/src/tests.rs"]
mod tests;
