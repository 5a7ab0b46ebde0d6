//! Turns states into lines of JSON. Each line has only the new entries, so a long log does not make a write slow.

use crate::json::{self, object};
use crate::parley::Persistent;

object! {
    /// A line on the disk. Its log follows the first `keep` entries of the log before it.
    /// Only the first line has the snapshot.
    pub struct Record {
        pub keep: usize,
        pub state: Persistent,
    }
}

pub enum Write {
    Nothing,
    Append(String),
    Replace(String),
}

#[derive(Default)]
pub struct Disk {
    saved: Persistent,
    torn: bool, // a crash has left a part of a line at the end
}

impl Disk {
    /// Returns the state in the contents of a disk.
    pub fn read(&mut self, contents: &str) -> Persistent {
        let (lines, rest) = contents.rsplit_once('\n').unwrap_or(("", contents));
        for line in lines.lines() {
            self.add(json::decode(line).expect("a line of the disk is damaged"));
        }
        self.torn = !rest.is_empty();
        self.saved.clone()
    }

    /// Returns what must be written for a new state.
    pub fn write(&mut self, state: &Persistent) -> Write {
        let old = &self.saved;
        if state == old {
            return Write::Nothing;
        }
        if self.torn || state.last_included_index != old.last_included_index || state.snapshot != old.snapshot {
            *self = Disk::default();
            return Write::Replace(self.add_line(Record { keep: 0, state: state.clone() }));
        }
        let keep = old.log.iter().zip(&state.log).take_while(|(a, b)| a == b).count();
        let state = Persistent { log: state.log[keep..].to_vec(), snapshot: String::new(), ..*state };
        Write::Append(self.add_line(Record { keep, state }))
    }

    fn add_line(&mut self, record: Record) -> String {
        let line = json::encode(&record) + "\n";
        self.add(record);
        line
    }

    fn add(&mut self, Record { keep, state }: Record) {
        let Persistent { mut log, snapshot, .. } = std::mem::take(&mut self.saved);
        log.truncate(keep);
        log.extend(state.log);
        self.saved = Persistent { log, snapshot: snapshot + &state.snapshot, ..state };
    }
}
