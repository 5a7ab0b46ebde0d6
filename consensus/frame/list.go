package frame

import (
	"encoding/binary"
	"errors"
)

// AppendList appends encoded frames to a file that [List] reads.
func AppendList(file []byte, frames ...[]byte) []byte {
	for _, b := range frames {
		file = append(binary.AppendUvarint(file, uint64(len(b))), b...)
	}
	return file
}

// List returns the encoded frames of a file. They share its memory. It returns an error if the file is cut short.
func List(file []byte) (frames [][]byte, err error) {
	for len(file) > 0 {
		size, n := binary.Uvarint(file)
		if n <= 0 || size > uint64(len(file)-n) {
			return nil, errors.New("the file of frames is cut short: load the page again")
		}
		frames = append(frames, file[n:n+int(size)])
		file = file[n+int(size):]
	}
	return frames, nil
}
