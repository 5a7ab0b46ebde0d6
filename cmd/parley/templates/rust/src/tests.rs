use crate::cluster::Cluster;

/// Runs the cluster for a second, and returns its leader and the leader's term.
fn elect(cluster: &mut Cluster) -> (usize, usize) {
    cluster.run(1000);
    let leaders = cluster.leaders();
    assert_eq!(leaders.len(), 1, "the leaders are {leaders:?}");
    (leaders[0], cluster.servers[leaders[0] - 1].term)
}

#[test]
fn elects_a_leader_and_keeps_it() {
    for nodes in [1, 3, 5] {
        let mut cluster = Cluster::new(nodes);
        assert_eq!(elect(&mut cluster), elect(&mut cluster));
    }
}

#[test]
fn replaces_a_crashed_leader() {
    let mut cluster = Cluster::new(3);
    let (old, term) = elect(&mut cluster);
    cluster.crash(old);
    assert!(elect(&mut cluster).1 > term);
    cluster.start(old);
    assert_eq!(cluster.servers[old - 1].term, term);
}

#[test]
#[ignore = "remove this line after step 6 of README.md"]
fn replicates_a_command() {
    let mut cluster = Cluster::new(3);
    let (leader, _) = elect(&mut cluster);
    cluster.request(leader, "set x 1");
    cluster.run(200);
    for server in &cluster.servers {
        assert_eq!(server.applied, ["set x 1"]);
    }
    assert_eq!(cluster.servers[leader - 1].answers, ["ok"]);
}
