package tendermint

import "parley/consensus/spec"

var presets = []spec.Preset{{
	Name: "cometbft", Title: "CometBFT defaults", IsReal: true,
	Description: "The default timeouts of CometBFT 0.38, with its pause after each block.",
	Values: []spec.PresetValue{
		{Option: "timeout-propose", Value: 3000 * ms, Source: "timeout_propose = 3s", Setting: "timeout_propose", IsShortened: true},
		{Option: "timeout-vote", Value: 1000 * ms, Source: "timeout_prevote = timeout_precommit = 1s", Setting: "timeout_prevote", IsShortened: true},
		{Option: "round-delta", Value: 500 * ms, Source: "timeout_propose_delta = 500ms", Setting: "timeout_propose_delta"},
		{Option: "timeout-commit", Value: 1000 * ms, Source: "timeout_commit = 1s", Setting: "timeout_commit"},
		{Option: "gossip-interval", Value: 100 * ms, Source: "peer_gossip_sleep_duration = 100ms", Setting: "peer_gossip_sleep_duration"},
	},
}}
