//! The messages of figures 2 and 13 of the paper. They travel as JSON, and the skeleton in Go has the same ones.
//! You can add fields: a receiver ignores those that it does not know, and reads missing ones as zero.

use crate::json::{self, object};

object! {
    /// An entry of the log. `client` and `number` name the request. An entry with client 0 is a no-op.
    pub struct Entry {
        pub term: usize,
        pub client: usize,
        pub number: usize,
        pub command: String,
    }

    pub struct RequestVote {
        pub term: usize,
        pub candidate_id: usize,
        pub last_log_index: usize,
        pub last_log_term: usize,
    }

    pub struct RequestVoteReply {
        pub term: usize,
        pub vote_granted: bool,
    }

    /// Without entries it is a heartbeat.
    pub struct AppendEntries {
        pub term: usize,
        pub leader_id: usize,
        pub prev_log_index: usize,
        pub prev_log_term: usize,
        pub entries: Vec<Entry>,
        pub leader_commit: usize,
    }

    /// It has two more fields than in the paper, because a reply does not come with its request.
    pub struct AppendEntriesReply {
        pub term: usize,
        pub success: bool,
        /// `prev_log_index` plus the number of entries, after a success.
        pub match_index: usize,
        /// The nextIndex that the follower suggests after a failure, or 0.
        pub conflict_index: usize,
    }

    /// It carries a whole snapshot.
    pub struct InstallSnapshot {
        pub term: usize,
        pub leader_id: usize,
        pub last_included_index: usize,
        pub last_included_term: usize,
        pub data: String,
    }

    pub struct InstallSnapshotReply {
        pub term: usize,
        /// The `last_included_index` of the request, or 0 if its term was over.
        pub match_index: usize,
    }
}

/// Declares the enum `Message`. Each of the structs above becomes one with `.into()`.
macro_rules! messages {
    ($($kind:literal => $name:ident,)*) => {
        #[derive(Clone, Debug)]
        pub enum Message {
            $($name($name),)*
        }

        $(impl From<$name> for Message {
            fn from(m: $name) -> Message {
                Message::$name(m)
            }
        })*

        impl Message {
            pub fn term(&self) -> usize {
                match self {
                    $(Message::$name(m) => m.term,)*
                }
            }

            /// Returns the kind and the data.
            pub fn encode(&self) -> (usize, String) {
                match self {
                    $(Message::$name(m) => ($kind, json::encode(m)),)*
                }
            }

            /// Returns `None` if the kind is unknown or the data is wrong.
            pub fn decode(kind: usize, data: &str) -> Option<Message> {
                match kind {
                    $($kind => json::decode(data).map(Message::$name),)*
                    _ => None,
                }
            }
        }
    };
}

messages! {
    1 => RequestVote,
    2 => RequestVoteReply,
    3 => AppendEntries,
    4 => AppendEntriesReply,
    7 => InstallSnapshot,
    8 => InstallSnapshotReply,
}

impl Message {
    /// Returns the flags by which Parley draws the message.
    pub fn flags(&self) -> usize {
        const REPLY: usize = 1;
        const YES: usize = 2;
        const NO: usize = 4;
        const PAYLOAD: usize = 8;
        match self {
            Message::RequestVoteReply(m) => REPLY | if m.vote_granted { YES } else { NO },
            Message::AppendEntriesReply(m) => REPLY | if m.success { YES } else { NO },
            Message::InstallSnapshotReply(_) => REPLY,
            Message::AppendEntries(m) if !m.entries.is_empty() => PAYLOAD,
            Message::InstallSnapshot(_) => PAYLOAD,
            _ => 0,
        }
    }
}
