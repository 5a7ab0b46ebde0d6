use crate::{messages::*, parley::*};

/// One server of Raft. So far it elects a leader. README.md says what to write next.
#[derive(Default)]
pub struct Node {
    id: usize,
    peers: Vec<usize>, // the other nodes
    state: Persistent, // current_term, voted_for and log
    role: Role,
    leader: usize,                            // of the current term, or 0
    votes: std::collections::BTreeSet<usize>, // the nodes that have voted for this candidate
    commit_index: usize,
}

impl Node {
    /// Called when the node starts, and again after each crash. `state` is what it has last given to `persist`.
    pub fn start(parley: &mut dyn Parley, id: usize, peers: Vec<usize>, state: Persistent) -> Node {
        reset_election_timer(parley);
        Node { id, peers, state, ..Node::default() }
    }

    pub fn on_timer(&mut self, parley: &mut dyn Parley, timer: usize) {
        if timer == ELECTION_TIMER && self.role != Role::Leader {
            let term = self.state.current_term + 1;
            (self.state.current_term, self.state.voted_for) = (term, self.id);
            (self.role, self.leader) = (Role::Candidate, 0);
            reset_election_timer(parley);
            parley.broadcast(RequestVote { term, candidate_id: self.id, ..Default::default() }.into());
            self.votes.clear();
            self.count_vote(parley, self.id);
        } else if timer == HEARTBEAT_TIMER && self.role == Role::Leader {
            self.send_heartbeats(parley);
        }
    }

    pub fn on_message(&mut self, parley: &mut dyn Parley, from: usize, message: Message) {
        if message.term() > self.state.current_term {
            if self.role == Role::Leader {
                reset_election_timer(parley);
            }
            (self.state.current_term, self.state.voted_for) = (message.term(), 0);
            (self.role, self.leader) = (Role::Follower, 0);
        }
        let term = self.state.current_term;
        match message {
            Message::RequestVote(m) => {
                let vote_granted = m.term == term && [0, from].contains(&self.state.voted_for); // Step 3: compare logs.
                if vote_granted {
                    self.state.voted_for = from;
                    reset_election_timer(parley);
                }
                parley.send(from, RequestVoteReply { term, vote_granted }.into());
            }
            Message::RequestVoteReply(m) if m.term == term && m.vote_granted => self.count_vote(parley, from),
            Message::AppendEntries(m) => {
                let success = m.term == term; // Step 2: store the entries.
                if success {
                    (self.role, self.leader) = (Role::Follower, from);
                    reset_election_timer(parley);
                }
                parley.send(from, AppendEntriesReply { term, success, ..Default::default() }.into());
            }
            _ => {}
        }
    }

    /// Called when a client sends a command. The entry has no term yet. Step 5: a leader appends it to its log.
    pub fn on_request(&mut self, parley: &mut dyn Parley, request: Entry) {
        if self.role != Role::Leader {
            parley.refuse(&request, self.leader);
        }
    }

    /// Called after each of the four functions above.
    pub fn after_step(&mut self, parley: &mut dyn Parley) {
        parley.persist(&self.state);
        parley.show(&self.state, self.role, self.leader, self.commit_index);
    }

    fn count_vote(&mut self, parley: &mut dyn Parley, from: usize) {
        self.votes.insert(from);
        if self.role == Role::Candidate && 2 * self.votes.len() > self.peers.len() + 1 {
            (self.role, self.leader) = (Role::Leader, self.id);
            self.send_heartbeats(parley);
        }
    }

    fn send_heartbeats(&self, parley: &mut dyn Parley) {
        let term = self.state.current_term;
        for &peer in &self.peers {
            parley.send(peer, AppendEntries { term, leader_id: self.id, ..Default::default() }.into());
        }
        parley.set_timer(HEARTBEAT_TIMER, 50);
    }
}

fn reset_election_timer(parley: &mut dyn Parley) {
    parley.set_timer(ELECTION_TIMER, 150 + parley.random(150));
}
