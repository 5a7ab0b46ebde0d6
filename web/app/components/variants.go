package components

import (
	"parley/consensus/sim/scenario"
	"parley/web/app/components/dialogs"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/texts"
)

// addPartialFaults adds the faults of partial connectivity to the menu of partitions, and a button that opens their table.
func (c *Popover) addPartialFaults(p *page.Page) {
	if !p.Mode.Traits().HasCompareButton { // the table is a comparison too, of other runs
		return
	}
	section := Section{Heading: texts.Get("partial.title")}
	for i, name := range scenario.PartialFaultNames {
		section.Buttons = append(section.Buttons, widget.Button{
			Name: name, Label: texts.Get("partial." + name), SecondaryText: texts.Get("partial." + name + ".says"),
			Disabled: !p.Actions.CanCutPartly(), Do: func() { p.Actions.CutPartly(scenario.PartialFault(i)) },
		})
	}
	section.Buttons = append(section.Buttons, widget.Button{
		Name: "variants", Label: texts.Get("partial.compare"), SecondaryText: texts.Get("partial.compare.says"),
		Do: func() { p.Selection.ShowVariants(p.Selection.VariantsFault) },
	})
	c.Sections = append(c.Sections, section)
}

// fillVariants shows how variants of the algorithms behave under a fault of partial connectivity.
func (c *Popover) fillVariants(p *page.Page) {
	key := "partial." + scenario.PartialFaultNames[p.Selection.VariantsFault]
	c.Kind = "variants"
	c.Title = texts.Get("partial.title")
	c.Description = texts.Get(key + ".says")

	for i, name := range scenario.PartialFaultNames {
		fault := scenario.PartialFault(i)
		c.Tabs = append(c.Tabs, widget.Button{
			Name: name, Label: texts.Get("partial." + name), Pressed: fault == p.Selection.VariantsFault,
			Do: func() { p.Selection.ShowVariants(fault) },
		})
	}

	c.SweepAddress = dialogs.SweepAddress("variants")
	c.Findings = []string{texts.Get(key + ".runs"), texts.Get(key + ".paper"), texts.Get("partial.how")}
}
