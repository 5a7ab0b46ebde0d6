package frame

import (
	"encoding/binary"
	"errors"
)

// AppendList appends encoded frames to a file that [ReadList] reads. Each frame is prefixed with its size.
func AppendList(file []byte, frames ...[]byte) []byte {
	for _, encoded := range frames {
		file = append(binary.AppendUvarint(file, uint64(len(encoded))), encoded...)
	}
	return file
}

// ReadList returns the encoded frames of a file, as slices of file. It returns an error if the file is truncated.
func ReadList(file []byte) (frames [][]byte, err error) {
	for len(file) > 0 {
		size, prefixSize := binary.Uvarint(file)
		if prefixSize <= 0 || size > uint64(len(file)-prefixSize) {
			return nil, errors.New("the file of frames is cut short: load the page again")
		}
		frames = append(frames, file[prefixSize:prefixSize+int(size)])
		file = file[prefixSize+int(size):]
	}
	return frames, nil
}
