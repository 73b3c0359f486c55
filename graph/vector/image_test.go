package vector

import (
	"bytes"
	"encoding/binary"
	"testing"
)

type imageBuffer struct{ bytes.Buffer }

type imageSink struct{ to *imageBuffer }

func (w imageSink) Number(n uint64) { w.Bytes(binary.AppendUvarint(nil, n)) }
func (w imageSink) Bytes(b []byte)  { w.to.Write(b) }
func (w imageSink) Sized(b []byte)  { w.Number(uint64(len(b))); w.Bytes(b) }
func (w imageSink) Failed() bool    { return false }

func (b *imageBuffer) Number() uint64          { n, _ := binary.ReadUvarint(b); return n }
func (b *imageBuffer) Size() int               { return int(b.Number()) }
func (b *imageBuffer) Fill(into []byte) []byte { copy(into, b.Next(len(into))); return into }

func imageOf(x *Index, all records) *imageBuffer {
	var image imageBuffer
	x.WriteImage(imageSink{&image}, all.fetch)
	return &image
}

func TestImage_KeepsTheRecall(t *testing.T) {
	data := newClusters(1, 64, 50)
	x, all := filled(Config{Dimensions: 64}, 20_000, data.next)
	loaded := New(x.Config())
	loaded.ReadImage(imageOf(x, all), 0)
	var queries [][]float32
	for range 50 {
		queries = append(queries, data.next())
	}
	checkRecall(t, &loaded, all, queries)
	churn(&loaded, all, data)
	checkRecall(t, &loaded, all, queries)
}

func TestImage_TakesNothingFromOriginCentresOrRows(t *testing.T) {
	x, all := filled(Config{Dimensions: 16}, 3*maxMembers, newClusters(1, 16, 5).next)
	before := imageOf(x, all)
	clear(x.root.origin)
	page := x.root.pages[0]
	*page.centres = centres{}
	for _, p := range page.partitions[:page.used] {
		p.radius = 0
		for _, b := range p.blocks {
			*b = block{low: b.low, high: b.high}
		}
	}
	if !bytes.Equal(imageOf(x, all).Bytes(), before.Bytes()) {
		t.Error("the image has changed")
	}
}

func TestImage_ACentreIgnoresOutliers(t *testing.T) {
	members := make([]member, 100)
	for i := range members {
		v := []float32{1, float32(i % 2), 0, 0, 0, 0, 0, 0}
		if i%10 == 0 {
			v[2] = 9999
		}
		members[i].row = make([]int8, len(v))
		members[i].code = encode(members[i].row, v)
	}
	if mean := trimmedMean(members, 8); mean[0] < 0.9 || mean[0] > 1.1 || mean[1] < 0.5 || mean[1] > 0.6 || mean[2] != 0 {
		t.Errorf("the centre is %v", mean)
	}
}
