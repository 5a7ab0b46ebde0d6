//! Connects the `Node` to Parley. You need not change it. `parley help engines` explains each function.

use crate::disk::{Disk, Write};
use crate::{messages::*, parley::*, raft::Node};
use std::cell::RefCell;

mod import {
    #[link(wasm_import_module = "parley")]
    unsafe extern "C" {
        pub fn read(address: *mut u8);
        pub fn send(to: usize, kind: usize, term: usize, flags: usize, address: *const u8, size: usize);
        pub fn set_timer(timer: usize, microseconds: i32);
        pub fn append(address: *const u8, size: usize);
        pub fn replace(address: *const u8, size: usize);
        pub fn answer(client: usize, number: usize, address: *const u8, size: usize);
        pub fn refuse(client: usize, number: usize, leader: usize);
        pub fn apply(index: usize, client: usize, number: usize, address: *const u8, size: usize) -> usize;
        pub fn save() -> usize;
        pub fn load(address: *const u8, size: usize);
        pub fn note(role: usize, term: usize, vote: usize, leader: usize, commit: usize);
        pub fn note_log(first: usize, address: *const [usize; 3], count: usize);
        pub fn print(address: *const u8, size: usize);
    }
}

thread_local! {
    static RUNNING: RefCell<Option<(Node, Glue)>> = const { RefCell::new(None) };
}

#[unsafe(no_mangle)]
extern "C" fn parley_start(id: usize, nodes: usize, seed: u32, size: usize) {
    std::panic::set_hook(Box::new(|panic| print_line(&panic.to_string())));
    let mut glue = Glue { peers: peers_of(id, nodes), disk: Disk::default(), random: Random(u64::from(seed).into()) };
    let state = glue.disk.read(&input_text(size));
    let node = Node::start(&mut glue, id, peers_of(id, nodes), state);
    RUNNING.with(|running| running.replace(Some((node, glue))));
    step(|_, _| {});
}

#[unsafe(no_mangle)]
extern "C" fn parley_message(from: usize, kind: usize, _term: usize, _flags: usize, size: usize) {
    match Message::decode(kind, &input_text(size)) {
        Some(message) => step(|node, glue| node.on_message(glue, from, message)),
        None => print_line(&format!("cannot read a message of kind {kind} from node {from}")),
    }
}

#[unsafe(no_mangle)]
extern "C" fn parley_timer(timer: usize) {
    step(|node, glue| node.on_timer(glue, timer));
}

#[unsafe(no_mangle)]
extern "C" fn parley_request(client: usize, number: usize, size: usize) {
    step(|node, glue| node.on_request(glue, Entry { term: 0, client, number, command: input_text(size) }));
}

fn step(input: impl FnOnce(&mut Node, &mut Glue)) {
    RUNNING.with(|running| {
        if let Some((node, glue)) = &mut *running.borrow_mut() {
            input(node, glue);
            node.after_step(glue);
        }
    });
}

/// Returns the bytes that Parley has ready.
fn input(size: usize) -> Vec<u8> {
    let mut data = vec![0; size];
    unsafe { import::read(data.as_mut_ptr()) };
    data
}

fn input_text(size: usize) -> String {
    String::from_utf8_lossy(&input(size)).into_owned()
}

fn print_line(line: &str) {
    let text = format!("{line}\n");
    unsafe { import::print(text.as_ptr(), text.len()) }
}

struct Glue {
    peers: Vec<usize>,
    disk: Disk,
    random: Random,
}

impl Parley for Glue {
    fn send(&mut self, to: usize, message: Message) {
        let (kind, data) = message.encode();
        unsafe { import::send(to, kind, message.term(), message.flags(), data.as_ptr(), data.len()) }
    }

    fn broadcast(&mut self, message: Message) {
        for peer in self.peers.clone() {
            self.send(peer, message.clone());
        }
    }

    fn set_timer(&mut self, timer: usize, milliseconds: i32) {
        unsafe { import::set_timer(timer, milliseconds * 1000) }
    }

    fn random(&self, n: i32) -> i32 {
        self.random.below(n)
    }

    fn persist(&mut self, state: &Persistent) {
        match self.disk.write(state) {
            Write::Nothing => {}
            Write::Append(line) => unsafe { import::append(line.as_ptr(), line.len()) },
            Write::Replace(line) => unsafe { import::replace(line.as_ptr(), line.len()) },
        }
    }

    fn show(&mut self, state: &Persistent, role: Role, leader: usize, commit_index: usize) {
        let cells: Vec<_> = state.log.iter().map(|entry| [entry.term, entry.client, entry.number]).collect();
        unsafe {
            import::note_log(state.last_included_index + 1, cells.as_ptr(), cells.len());
            import::note(role as usize, state.current_term, state.voted_for, leader, commit_index);
        }
    }

    fn print(&self, line: &str) {
        print_line(line);
    }

    fn apply(&mut self, index: usize, entry: &Entry) -> String {
        let command = &entry.command;
        input_text(unsafe { import::apply(index, entry.client, entry.number, command.as_ptr(), command.len()) })
    }

    fn answer(&mut self, request: &Entry, result: &str) {
        unsafe { import::answer(request.client, request.number, result.as_ptr(), result.len()) }
    }

    fn refuse(&mut self, request: &Entry, leader: usize) {
        unsafe { import::refuse(request.client, request.number, leader) }
    }

    fn save_machine(&mut self) -> String {
        input(unsafe { import::save() }).iter().map(|byte| format!("{byte:02x}")).collect()
    }

    fn load_machine(&mut self, snapshot: &str) {
        let byte_at = |i| u8::from_str_radix(&snapshot[i..i + 2], 16).expect("this is no snapshot of save_machine");
        let data: Vec<u8> = (0..snapshot.len()).step_by(2).map(byte_at).collect();
        unsafe { import::load(data.as_ptr(), data.len()) }
    }
}
