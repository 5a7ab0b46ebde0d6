//! Runs nodes without Parley, for tests and for a debugger. A message needs one millisecond, and each run is the same.

use crate::disk::{Disk, Write};
use crate::{messages::*, parley::*, raft::Node};

/// In both lists, node 1 is at place 0.
pub struct Cluster {
    pub servers: Vec<Server>,
    nodes: Vec<Option<Node>>, // None after a crash
    requests: usize,
}

/// Implements `Parley` for one node.
#[derive(Default)]
pub struct Server {
    pub role: Role,
    pub term: usize,
    /// The state machine is a list of commands.
    pub applied: Vec<String>,
    /// The results that it has sent to clients.
    pub answers: Vec<String>,
    peers: Vec<usize>,
    sent: Vec<(usize, (usize, String))>, // the receiver, the kind and the data
    timers: [Option<i32>; 8],            // the milliseconds that are left
    disk: Disk,
    contents: String, // of the disk
    random: Random,
}

impl Cluster {
    pub fn new(nodes: usize) -> Cluster {
        let server = |id| Server { random: Random((id as u64).into()), ..Server::default() };
        let mut cluster = Cluster { servers: (1..=nodes).map(server).collect(), nodes: Vec::new(), requests: 0 };
        cluster.nodes.resize_with(nodes, || None);
        (1..=nodes).for_each(|id| cluster.start(id));
        cluster
    }

    /// Lets time pass.
    pub fn run(&mut self, milliseconds: usize) {
        for _ in 0..milliseconds {
            let arriving: Vec<_> = self.servers.iter_mut().map(|server| std::mem::take(&mut server.sent)).collect();
            for (from, sent) in (1..).zip(arriving) {
                for (to, (kind, data)) in sent {
                    self.step(to, |node, server| node.on_message(server, from, Message::decode(kind, &data).unwrap()));
                }
                self.count_down(from);
            }
        }
    }

    /// Returns the nodes that run and show that they lead.
    pub fn leaders(&self) -> Vec<usize> {
        (1..=self.servers.len()).filter(|id| self.servers[id - 1].role == Role::Leader).collect()
    }

    pub fn start(&mut self, id: usize) {
        let peers = peers_of(id, self.servers.len());
        let server = &mut self.servers[id - 1];
        let state = server.disk.read(&server.contents);
        server.peers = peers.clone();
        self.nodes[id - 1] = Some(Node::start(server, id, peers, state));
        self.step(id, |_, _| {});
    }

    pub fn crash(&mut self, id: usize) {
        let Server { contents, random, .. } = std::mem::take(&mut self.servers[id - 1]);
        self.servers[id - 1] = Server { contents, random, ..Server::default() };
        self.nodes[id - 1] = None;
    }

    pub fn request(&mut self, id: usize, command: &str) {
        self.requests += 1;
        let request = Entry { term: 0, client: 1, number: self.requests, command: command.into() };
        self.step(id, |node, server| node.on_request(server, request));
    }

    fn count_down(&mut self, id: usize) {
        for timer in 0..8 {
            let left = &mut self.servers[id - 1].timers[timer];
            *left = left.map(|milliseconds| milliseconds - 1);
            if *left == Some(0) {
                *left = None;
                self.step(id, |node, server| node.on_timer(server, timer));
            }
        }
    }

    fn step(&mut self, id: usize, input: impl FnOnce(&mut Node, &mut Server)) {
        if let Some(node) = &mut self.nodes[id - 1] {
            input(node, &mut self.servers[id - 1]);
            node.after_step(&mut self.servers[id - 1]);
        }
    }
}

impl Parley for Server {
    fn send(&mut self, to: usize, message: Message) {
        self.sent.push((to, message.encode()));
    }

    fn broadcast(&mut self, message: Message) {
        self.sent.extend(self.peers.iter().map(|&to| (to, message.encode())));
    }

    fn set_timer(&mut self, timer: usize, milliseconds: i32) {
        self.timers[timer] = (milliseconds >= 0).then_some(milliseconds.max(1));
    }

    fn random(&self, n: i32) -> i32 {
        self.random.below(n)
    }

    fn persist(&mut self, state: &Persistent) {
        match self.disk.write(state) {
            Write::Nothing => {}
            Write::Append(line) => self.contents += &line,
            Write::Replace(line) => self.contents = line,
        }
    }

    fn show(&mut self, state: &Persistent, role: Role, _leader: usize, _commit_index: usize) {
        (self.role, self.term) = (role, state.current_term);
    }

    fn print(&self, line: &str) {
        println!("{line}");
    }

    fn apply(&mut self, _index: usize, entry: &Entry) -> String {
        if entry.client != 0 {
            self.applied.push(entry.command.clone());
        }
        "ok".into()
    }

    fn answer(&mut self, _request: &Entry, result: &str) {
        self.answers.push(result.into());
    }

    fn refuse(&mut self, _request: &Entry, _leader: usize) {}

    fn save_machine(&mut self) -> String {
        self.applied.join("\n")
    }

    fn load_machine(&mut self, snapshot: &str) {
        self.applied = snapshot.lines().map(String::from).collect();
    }
}
