package links

import (
	"context"
	"errors"
	"net/http"

	"parley/consensus/phrase"
	"parley/server/answer"
	"parley/server/offline"
	"parley/server/poster"
)

// download answers GET /s/ID.html: a page to download, which needs no server.
func (h *Handler) download(w http.ResponseWriter, r *http.Request, id string) error {
	look, err := lookOf(r)
	if err != nil {
		return err
	}
	var before, programs, after []byte
	if refused := h.workOnRun(r, id, func(ctx context.Context, run Run) {
		if before, after, err = h.offlinePage(ctx, id, run, look, h.c.Address.Of(r)); err == nil {
			programs, err = h.programs()
		}
	}); refused != nil {
		return refused
	}
	if err != nil {
		return answer.Refuse(http.StatusUnprocessableEntity, phrase.Format("This run cannot be a page of its own: {1}.", err))
	}
	return h.whileSending(r, len(before)+len(after), func() error {
		// It is sent as a file, since the policy of this site would not let it run here.
		w.Header().Set("Content-Disposition", `attachment; filename="`+id+`.html"`)
		w.Header().Set("Content-Type", "application/octet-stream")
		answer.Send(w, r, http.StatusOK, before, programs, after)
		return nil
	})
}

// offlinePage returns the figure of a run as one HTML file, without its programs.
func (h *Handler) offlinePage(ctx context.Context, id string, run Run, look Look, home string) (before, after []byte, err error) {
	if run.OtherEpoch {
		return nil, nil, errors.New("another version of the algorithm has recorded it, and the page would have this one")
	}
	f, err := Figure(ctx, h.c.Site, run, look, home, poster.Stranger)
	if err != nil {
		return nil, nil, err
	}
	return f.AroundPrograms(id + ".html")
}

// Figure returns the figure of a run for a place without a server. home is the site that the figure's link leads to, ""
// for none.
func Figure(ctx context.Context, site offline.Files, run Run, look Look, home string, budget poster.Budget) (f offline.Figure, err error) {
	if run.needsFile() {
		return f, errNoFigure
	}
	run, look = run.translated(look.Lang), look.For(&run)
	f = offline.Figure{Site: site, Home: home, Title: run.Title}
	embed, err := site("embed.html")
	if err != nil {
		return f, err
	}
	page, err := answer.ParsePage("the page for iframes", embed, embedSlots...)
	if err != nil {
		return f, err
	}
	f.Page = run.figure(page, look.Query().Encode(), "/#"+run.Link, "data:,")
	options := look.Poster()
	options.Width = 0 // the picture inside the page shows one part
	if f.Still, err = poster.Draw(ctx, &run.Script, options, budget); err != nil {
		return f, err
	}
	for width, p := range map[int]*offline.Picture{320: &f.Narrow, 640: &f.Wide} {
		options.Width, p.Height = width, poster.FigureHeight(&run.Script, look.View, options.Acts, width)
		if p.SVG, err = poster.Draw(ctx, &run.Script, options, budget); err != nil {
			return f, err
		}
	}
	return f, nil
}
