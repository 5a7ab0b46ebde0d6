//! What a node can do, and the state that it keeps. Nodes have numbers from 1, and 0 is no node.

use crate::json::object;
use crate::messages::{Entry, Message};

/// All that a node can do to the world. glue.rs connects it to Parley, and cluster.rs to your tests.
pub trait Parley {
    /// Sends a message to another node. It can be lost, come late, or come twice.
    fn send(&mut self, to: usize, message: Message);
    /// Sends a message to all other nodes.
    fn broadcast(&mut self, message: Message);
    /// Starts or restarts a timer, which expires once. A negative time stops it. The timers are 0 to 7.
    fn set_timer(&mut self, timer: usize, milliseconds: i32);
    /// Returns a number from 0 to n-1.
    fn random(&self, n: i32) -> i32;
    /// Writes what has changed to the disk. The messages and answers of this step leave after that.
    fn persist(&mut self, state: &Persistent);
    /// Gives Parley the state that it draws and checks.
    fn show(&mut self, state: &Persistent, role: Role, leader: usize, commit_index: usize);
    /// Prints a line into the inspector. `println!` prints nothing in WebAssembly.
    fn print(&self, line: &str);

    /// Gives a committed entry to the state machine, and returns the result for its client. A request that was
    /// applied before has no effect, and gets the same result. A crash empties the state machine.
    fn apply(&mut self, index: usize, entry: &Entry) -> String;
    /// Sends the result of a request to its client.
    fn answer(&mut self, request: &Entry, result: &str);
    /// Tells a client to ask the leader, or any other node if that is 0.
    fn refuse(&mut self, request: &Entry, leader: usize);
    /// Returns a snapshot of the state machine.
    fn save_machine(&mut self) -> String;
    /// Restores a snapshot of the state machine.
    fn load_machine(&mut self, snapshot: &str);
}

object! {
    /// The state that survives a crash.
    pub struct Persistent {
        pub current_term: usize,
        pub voted_for: usize,
        /// `log[0]` has the index `last_included_index + 1`. That is 1 until you make snapshots.
        pub log: Vec<Entry>,

        pub last_included_index: usize,
        pub last_included_term: usize,
        pub snapshot: String,
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    #[default]
    Follower,
    Candidate,
    Leader,
}

// The timers that Parley knows by name.
pub const ELECTION_TIMER: usize = 0;
pub const HEARTBEAT_TIMER: usize = 1;

/// Returns the numbers of all nodes but one.
pub fn peers_of(id: usize, nodes: usize) -> Vec<usize> {
    (1..=nodes).filter(|&peer| peer != id).collect()
}

/// A linear congruential generator, with the constants of Knuth's MMIX.
#[derive(Default)]
pub struct Random(pub std::cell::Cell<u64>);

impl Random {
    pub fn below(&self, n: i32) -> i32 {
        self.0.set(self.0.get().wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407));
        (self.0.get() >> 33) as i32 % n
    }
}
