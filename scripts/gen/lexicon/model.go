package main

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/mcp/memory/lexicon"
)

// model is the word vectors of a spaCy model.
type model struct {
	rows   map[uint64]int // by the hash of a word
	matrix []byte
	words  []string
}

func readModel(folder string) (*model, error) {
	rows, rowsErr := os.ReadFile(filepath.Join(folder, "key2row"))
	words, wordsErr := os.ReadFile(filepath.Join(folder, "strings.json"))
	array, err := os.ReadFile(filepath.Join(folder, "vectors"))
	if err := errors.Join(rowsErr, wordsErr, err); err != nil {
		return nil, err
	}
	header, matrix, _ := bytes.Cut(array, []byte("\n")) // NumPy's format
	if !bytes.Contains(header, []byte("'<f4', 'fortran_order': False")) || !bytes.Contains(header, fmt.Appendf(nil, ", %d)", lexicon.Dimensions)) {
		return nil, fmt.Errorf("the vectors are not rows of %d float32: %.100q", lexicon.Dimensions, header)
	}
	m := &model{matrix: matrix}
	return m, errors.Join(msgpack.Unmarshal(rows, &m.rows), json.Unmarshal(words, &m.words))
}

// vector returns that of a word, or nil.
func (m *model) vector(word string) *vector {
	row, found := m.rows[hash([]byte(word))]
	if !found {
		return nil
	}
	var v vector
	for i := range v {
		v[i] = math.Float32frombits(binary.LittleEndian.Uint32(m.matrix[4*(row*len(v)+i):]))
	}
	return &v
}

// hash is MurmurHash64A with the seed 1.
func hash(word []byte) uint64 {
	const factor = 0xc6a4a7935bd1e995
	mix := func(x uint64) uint64 { return x ^ x>>47 }
	sum := 1 ^ uint64(len(word))*factor
	for ; len(word) >= 8; word = word[8:] {
		sum = (sum ^ mix(binary.LittleEndian.Uint64(word)*factor)*factor) * factor
	}
	if len(word) > 0 {
		sum = (sum ^ binary.LittleEndian.Uint64(append(word, make([]byte, 8)...))) * factor
	}
	return mix(mix(sum) * factor)
}
