package links

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"time"

	"parley/internal/phrase"
	"parley/server/internal/respond"
	"parley/server/picture/poster"
)

// pictureTypes are the media types of pictures, by their extension.
var pictureTypes = map[string]string{"svg": "image/svg+xml", "png": "image/png"}

// timedOutPictureLifetime is how long a picture is kept if its drawing reached workTimeMax. Such a picture has only the title,
// perhaps because the server was busy. It is kept for a while, so that repeated requests do not repeat the work.
const timedOutPictureLifetime = time.Minute

// lookOf returns the look that a request asks for. The error is a *respond.Refusal.
func lookOf(r *http.Request) (Look, error) {
	look, err := ParseLook(r.URL.Query())
	if err != nil {
		return look, respond.Refuse(http.StatusBadRequest, phrase.Of(err))
	}
	return look, nil
}

// serveRunPicture answers GET /s/ID.svg, /s/ID.png and the previews.
func (h *Handler) serveRunPicture(w http.ResponseWriter, r *http.Request, id, extension string) error {
	look, err := lookOf(r)
	if err != nil {
		return err
	}
	name := id + "." + extension
	if variant, ok := previews[extension]; ok {
		look, extension = look.withPreview(variant), "svg"
	}
	key := name + "?" + look.Query().Encode()
	picture, ok := h.pictures.get(key)
	if !ok {
		picture, err = h.drawPicture(r, key, id, extension, look)
	} else if _, isScenario := h.config.FindScenario(id); !isScenario {
		_, err = h.loadRecording(r, id) // the link may have been removed since the picture was drawn
	}
	if err != nil {
		return err
	}
	return h.sendPicture(w, r, extension, picture)
}

// drawPicture returns the picture of a run, and puts it into the cache under key. The error is a *respond.Refusal.
//
// A class asks for the same picture at the same time. So the cache is read again after the wait for a turn, even if
// that has failed.
func (h *Handler) drawPicture(r *http.Request, key, id, extension string, look Look) (drawnPicture, error) {
	var picture drawnPicture
	var err error
	refusal := h.workOnRun(h.config.LongWork, r, id, func(ctx context.Context, run Run) {
		if cached, ok := h.pictures.get(key); ok {
			picture = cached
			return
		}

		switch {
		case extension == "png":
			picture.data, err = h.config.DrawCard(ctx, run, look)
		case run.HasOtherEpoch && look.previewSize.W > 0:
			picture.data = poster.TitleSVG(run.translated(look.Lang).Title, look.Theme)
		case run.HasOtherEpoch:
			picture.data = h.config.PlaceholderSVG() // this version of the algorithm could give a different run
		default:
			picture.data, err = h.config.DrawPoster(ctx, run, look)
		}

		if ctx.Err() != nil {
			picture.expires = time.Now().Add(timedOutPictureLifetime)
		}
		if err == nil {
			h.pictures.put(key, picture)
		}
	})

	if cached, ok := h.pictures.get(key); ok {
		return cached, nil
	}

	var lookErr *poster.OptionsError
	switch {
	case refusal != nil:
		return picture, refusal
	case errors.As(err, &lookErr):
		return picture, respond.Refuse(http.StatusBadRequest, phrase.Format("There is no picture of this run: {1}.", err))
	case err != nil:
		return picture, respond.Refuse(http.StatusUnprocessableEntity, phrase.Format("There is no picture of this run: {1}.", err))
	}
	return picture, nil
}

// servePlaceholder answers GET /poster.svg: the placeholder for figures whose run the server does not know.
func (h *Handler) servePlaceholder(w http.ResponseWriter, r *http.Request) error {
	return h.sendPicture(w, r, "svg", drawnPicture{data: h.config.PlaceholderSVG()})
}

// sendPicture answers with a picture that all sites may show. Browsers cache it only for a limited time, because a
// later version of Parley may draw it differently.
func (h *Handler) sendPicture(w http.ResponseWriter, r *http.Request, extension string, picture drawnPicture) error {
	respond.AllowAnyOrigin(w.Header())
	// A picture that is opened by itself is a document. If a bug lets a script into it, this policy stops the script.
	w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; sandbox")
	cacheControl := cacheForADay
	if !picture.expires.IsZero() {
		cacheControl = "public, max-age=" + strconv.Itoa(int(timedOutPictureLifetime.Seconds()))
	}
	return h.sendResponse(w, r, pictureTypes[extension], picture.data, cacheControl)
}
