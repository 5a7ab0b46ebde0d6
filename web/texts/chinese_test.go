package texts

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"parley/internal/stray"
)

// rejected are wordings that the Chinese texts do not use, each with what they say instead.
var rejected = map[string]string{
	`提出(提案|一个值)`: "提议", `走完`: "到期", `(互相|被)打断|打断(对方|它)`: "抢占", `空缺`: "空洞", `停机`: "宕机",
	`连接(断了，[所还只因]|恢复)|之间的连接`: "链路", `要票|要过票|拉票`: "请求投票", `做出`: "作出", `叫做`: "叫作", `候选者`: "候选人",
	`无服务时间|最长的服务中断`: "最长服务中断时间", `隔离令牌`: "防护令牌", `加长版`: "扩展版", `续约`: "续租", `应答`: "答复",
	`(RequestVote|AppendEntries) 答复`: "响应", `承诺了? ?(提案)?编号|承诺了 [0-9{]`: "对编号……作出承诺",
	`法定人数(必须相交|接受)`: "法定集合", `[三五] ?台服务器|其他(所有)?服务器|多数派的服务器`: "节点",
	`提议者`: "提案者", `结果不明`: "结果未知",
	`准备(请求|消息| [0-9{])`: "prepare", `请接受[^者]`: "accept", `从头再来[，。]|新一轮共识`: "重新开始",
	`[0-9] %`: "2.5%, without a space", `您`: "你", `\p{Han}[,;?!]`: "full-width punctuation",
}

// TestOneChineseWordForOneThing reads the texts of the page, the lessons, the example article and the README.
func TestOneChineseWordForOneThing(t *testing.T) {
	files, _ := stray.Glob("../../content/lessons/*/zh.txt")
	questions, _ := stray.Glob("../../content/questions/*.txt")
	for _, file := range append(append(files, questions...), "../../server/site/sitegen/texts/zh.txt", "../../content/experiments/texts/zh.txt", "zh.txt", "../static/root/example.zh.html", "../../README.zh.md") {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		text := regexp.MustCompile(`(?m)^".*" = |^# 写法.*|^# 论文里.*`).ReplaceAllString(string(b), "") // English keys, and advice
		for wording, instead := range rejected {
			for _, at := range regexp.MustCompile(wording).FindAllStringIndex(text, -1) {
				t.Errorf("%s:%d: write %s instead of %s", file, 1+strings.Count(text[:at[0]], "\n"), instead, text[at[0]:at[1]])
			}
		}
	}
}
