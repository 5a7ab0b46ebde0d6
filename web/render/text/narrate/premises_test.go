package narrate_test

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

func TestTiersAndAMissingLoadInChinese(t *testing.T) {
	run, _ := viewtest.Play(t, "engine redis\nhosts a b c d e\nfor 2s\nat 1s crash d\n")
	run.SetLanguage(texts.For("zh"))
	_, err := scenario.ParseFor("engine redis\nhosts a b c", catalog.Known())

	for got, want := range map[string]string{
		strings.Join(narrate.DescribeTiers(run), ""): "哨兵：a (N1)、b (N2) 和 c (N3)。数据节点：d (N4) 和 e (N5)。",
		narrate.DescribeMissingLoad(run):             "没有请求就测不出服务中断。",
		run.Lang.Sentence(phrase.Of(err)):            "顺序是：哨兵（3 台），然后是数据节点（至少 1 台）",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want it to contain %q", got, want)
		}
	}
}
