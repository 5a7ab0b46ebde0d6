package components

import (
	"strconv"

	"parley/consensus/scenario"
	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// VariantRow is a row of the table of variants.
type VariantRow struct {
	Title, Serves, Outage, Leaders string
	Stuck                          bool // clients are never served again
}

// addPartialFaults adds the faults of partial connectivity to the menu of partitions, and a button that opens their table.
func (c *Popover) addPartialFaults(p *page.Page) {
	if !p.Traits().Compare {
		return
	}
	section := Section{Heading: texts.Get("partial.title")}
	for i, name := range scenario.PartialFaults {
		section.Acts = append(section.Acts, Button{
			Name: name, Label: texts.Get("partial." + name), Aside: texts.Get("partial." + name + ".says"),
			Disabled: !p.CanCutPartly(), Do: func() { p.CutPartly(scenario.PartialFault(i)) },
		})
	}
	section.Acts = append(section.Acts, Button{
		Name: "variants", Label: texts.Get("partial.compare"), Aside: texts.Get("partial.compare.says"), Do: func() { p.ShowVariants(p.Variants.Fault) },
	})
	c.Sections = append(c.Sections, section)
}

// fillVariants shows how variants of the algorithms fare under a fault of partial connectivity.
func (c *Popover) fillVariants(p *page.Page) {
	key := "partial." + scenario.PartialFaults[p.Variants.Fault]
	c.Kind, c.Title, c.Description = "variants", texts.Get("partial.title"), texts.Get(key+".says")
	for i, name := range scenario.PartialFaults {
		fault := scenario.PartialFault(i)
		c.Tabs = append(c.Tabs, Button{Name: name, Label: texts.Get("partial." + name), Pressed: fault == p.Variants.Fault, Do: func() { p.ShowVariants(fault) }})
	}
	for _, r := range p.Variants.Results() {
		row := VariantRow{
			Title:  player.VariantTitle(scenario.EngineOf(r.First.Script), r.First.Options),
			Serves: texts.Get("partial.of", "n", strconv.Itoa(r.Serves), "all", strconv.Itoa(r.All)),
			Outage: view.FormatMillis(r.Outage), Leaders: strconv.Itoa(int(r.Leaders)), Stuck: r.Serves == 0,
		}
		if row.Stuck {
			row.Outage = texts.Get("partial.never")
		}
		c.VariantRows = append(c.VariantRows, row)
	}
	c.Findings = []string{texts.Get(key + ".runs"), texts.Get(key + ".paper"), texts.Get("partial.how")}
}
