package frame

import "parley/consensus"

// QuestionsMax is the largest number of questions that a room asks at once.
const QuestionsMax = 16

// AnswerMillisMax is the longest time for which a room waits for answers.
const AnswerMillisMax = 20_000

// Questions of a live room. The room derives them from the run, so nobody has to write them.
type (
	// Choose answers a question. Choice 0 means that the World need not wait for this member, at this question or at
	// later ones. The relay answers with Questions or Refused.
	Choose struct {
		Question uint32
		Choice   Choice
	}
	// Questions are the questions that the room asks now, or has asked last. Every member gets them
	// after each change. While a question is open, members see no answers but their own (Hidden).
	Questions struct {
		Mode       QuestionMode
		MillisLeft uint32 // how long the World still waits for answers, at most AnswerMillisMax; 0: it does not wait
		List       []Question
		IsTraitor  bool // the member who gets this frame is the traitor of the Game
	}
	// Question is a question about the run. Kind decides which fields are set. The relay stores it with package gob, so
	// its field names must not change.
	Question struct {
		Number  uint32 // from 1 in each run
		Kind    QuestionKind
		Node    consensus.NodeID // ToNode: the node that gets the request; WillSurvive: the leader that crashed
		Message uint32           // ToNode: the send number of the request
		Term    consensus.Term   // WhoLeads: the term that the election is about
		Index   consensus.Index  // WillSurvive: the index of the write; OfLesson: the step
		Client  consensus.NodeID // WillSurvive: the client of the write
		Seq     uint32           // WillSurvive: the number of the client's request
		Open    bool             // the room still accepts answers
		Right   Choice           // the right answer, as the run has shown it; 0: not known yet
		Given   []MemberAnswer   // the answers so far
	}
	// MemberAnswer is the answer of one member to a Question.
	MemberAnswer struct {
		Member uint32
		Choice Choice
	}
)

// QuestionMode is how a room asks its members questions. Each mode includes those before it.
type QuestionMode uint8

// The modes.
const (
	AsksNever          QuestionMode = iota // the room asks no questions
	AsksWithoutWaiting                     // the World keeps running while a question is open
	AsksAndWaits                           // the World waits for the answers, for AnswerMillisMax at most
	AsksAndObeys                           // a node also replies as its member chose, even if that is a lie
)

// QuestionKind is what a question is about.
type QuestionKind uint8

// The kinds of questions.
const (
	// ToNode asks the member who runs Node whether that node accepts a request of another node.
	ToNode QuestionKind = iota + 1
	// WhoLeads asks all members without a node who wins the election.
	WhoLeads
	// WillSurvive asks all members without a node whether the next leader will have the last write of the crashed one.
	WillSurvive
	// OfLesson asks everybody the question of step Index, from 1, of the room's lesson. A Choice is the number of one of
	// its answers, from 1. Only the pages know which answer is right.
	OfLesson
	// WhoLies asks everybody which node is the traitor of the Game.
	WhoLies
)

// Choice is an answer: a node, or one of the following.
type Choice uint8

// Answers that are not nodes.
const (
	Yes         Choice = 0xf0 + iota
	No                 // for WhoLeads, it means that no node wins
	Undecidable        // only in Question.RightKey: the run will never show the answer
	Hidden             // only in MemberAnswer: the answer of another member, which is shown when the question is closed
)
