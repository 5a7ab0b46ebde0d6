//go:build js

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/syumai/workers/cloudflare"

	"parley/internal/phrase"
	"parley/live/room"
	"parley/server/roomhttp"
)

// durableRooms implements roomhttp.Rooms. Each room is a Durable Object (room.mjs).
type durableRooms struct{ binding string }

// responseBytesMax limits how much of the response of a Durable Object is read.
const responseBytesMax = 64 << 10

// Create makes a room from a script; see roomhttp.Rooms.
func (r durableRooms) Create(_ context.Context, clientAddress, site, script string) (roomhttp.Created, error) {
	created := roomhttp.Created{ID: room.NewID(), Token: room.NewToken()}
	body, err := json.Marshal(map[string]string{"id": created.ID, "maker": clientAddress, "site": site, "token": created.Token, "script": script})
	if err != nil {
		return created, err
	}
	status, text, err := r.callObject(created.ID, http.MethodPost, "create", body)
	switch {
	case err != nil:
		return created, err
	case status == http.StatusUnprocessableEntity:
		return created, &roomhttp.ScriptError{Err: phrase.Error(text)}
	case status != http.StatusCreated:
		return created, fmt.Errorf("the Durable Object returned %d", status)
	}
	return created, nil
}

// Find returns the description of a room; see roomhttp.Rooms.
func (r durableRooms) Find(_ context.Context, id string) (room.About, error) {
	status, text, err := r.callObject(id, http.MethodGet, "about", nil)
	switch {
	case err != nil:
		return room.About{}, err
	case status == http.StatusNotFound:
		return room.About{}, roomhttp.ErrNotFound
	case status != http.StatusOK:
		return room.About{}, fmt.Errorf("the Durable Object returned %d", status)
	}
	engine, text, _ := strings.Cut(text, "\n")
	nodes, title, _ := strings.Cut(text, "\n")
	nodeCount, err := strconv.Atoi(nodes)
	if err != nil {
		return room.About{}, fmt.Errorf("read the number of nodes: %w", err)
	}
	return room.About{Engine: engine, Title: title, Nodes: nodeCount}, nil
}

// FindByCode finds a room by its short code; see roomhttp.Rooms.
func (r durableRooms) FindByCode(_ context.Context, code string) (id, site string, err error) {
	status, id, err := r.callObject("code "+code, http.MethodGet, "code", nil) // see #registerCode in room.mjs
	if err == nil && status == http.StatusOK {
		status, site, err = r.callObject(id, http.MethodPost, "answers-to", []byte(code))
	}
	switch {
	case err != nil:
		return "", "", err
	case status != http.StatusOK:
		return "", "", roomhttp.ErrNotFound
	}
	return id, site, nil
}

// callObject sends a request to the Durable Object of a room, a short code, or a client's guesses.
func (r durableRooms) callObject(objectName, method, path string, body []byte) (status int, text string, err error) {
	namespace, err := cloudflare.NewDurableObjectNamespace(r.binding)
	if err != nil {
		return 0, "", err
	}
	object, err := namespace.Get(namespace.IdFromName(objectName))
	if err != nil {
		return 0, "", err
	}
	req, err := http.NewRequest(method, "https://room/"+path, bytes.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	if body == nil {
		req.Body = nil
	}
	response, err := object.Fetch(req)
	if err != nil {
		return 0, "", fmt.Errorf("call a Durable Object: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	b, err := io.ReadAll(io.LimitReader(response.Body, responseBytesMax))
	return response.StatusCode, string(b), err
}
