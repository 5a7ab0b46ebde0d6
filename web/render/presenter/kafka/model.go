package kafka

import (
	"parley/consensus"
	"parley/web/render/model/view"
)

// Classify counts a fetch that follows new records as news, because it is their acknowledgment.
func (*Presenter) Classify(_ *view.Run, s view.Sending) view.Sending {
	if s.StepAppends && s.Event.Flags&consensus.FlagReply == 0 {
		s.IsHeartbeat = false
	}
	return s
}

func (*Presenter) Polls() bool { return true }
