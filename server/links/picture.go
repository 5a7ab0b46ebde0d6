package links

import (
	"context"
	"errors"
	"net/http"

	"parley/consensus/phrase"
	"parley/server/answer"
	"parley/server/poster"
)

// pictureTypes are the media types of pictures, by their extension.
var pictureTypes = map[string]string{"svg": "image/svg+xml", "png": "image/png"}

// lookOf returns the look that a request asks for. The error is an *answer.Refusal.
func lookOf(r *http.Request) (Look, error) {
	look, err := ParseLook(r.URL.Query())
	if err != nil {
		return look, answer.Refuse(http.StatusBadRequest, answer.Sentence(err))
	}
	return look, nil
}

// picture answers GET /s/ID.svg and /s/ID.png.
func (h *Handler) picture(w http.ResponseWriter, r *http.Request, id, form string) error {
	look, err := lookOf(r)
	if err != nil {
		return err
	}
	key := id + "." + form + "?" + look.Query().Encode()
	picture := h.pictures.get(key)
	if picture == nil {
		if picture, err = h.drawPicture(r, id, form, look); err != nil {
			return err
		}
		h.pictures.put(key, picture)
	}
	return h.servePicture(w, r, form, picture)
}

// drawPicture returns the picture of a run; the error is an *answer.Refusal.
func (h *Handler) drawPicture(r *http.Request, id, form string, look Look) (picture []byte, err error) {
	refused := h.workOnRun(r, id, func(ctx context.Context, run Run) {
		switch {
		case form == "png":
			picture, err = h.c.Card(ctx, run, look)
		case run.OtherEpoch:
			picture = h.c.Plain // this version might draw what did not happen
		default:
			picture, err = h.c.Poster(ctx, run, look)
		}
	})
	var problem *poster.LookError
	switch {
	case refused != nil:
		return nil, refused
	case errors.As(err, &problem):
		return nil, answer.Refuse(http.StatusBadRequest, answer.Sentence(err))
	case err != nil:
		return nil, answer.Refuse(http.StatusUnprocessableEntity, phrase.Format("There is no picture of this run: {1}.", err))
	}
	return picture, nil
}

// plainPicture answers GET /poster.svg: a picture for figures whose run is only in their own page.
func (h *Handler) plainPicture(w http.ResponseWriter, r *http.Request) error {
	return h.servePicture(w, r, "svg", h.c.Plain)
}

// servePicture answers with a picture that all sites may show. Browsers do not keep it for ever, because later versions
// draw better pictures.
func (h *Handler) servePicture(w http.ResponseWriter, r *http.Request, form string, picture []byte) error {
	answer.Share(w.Header())
	// A picture that is opened by itself is a document. If a fault puts a script into it, this policy stops the script.
	w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; sandbox")
	return h.serve(w, r, pictureTypes[form], picture, "public, max-age=86400, stale-while-revalidate=604800")
}
