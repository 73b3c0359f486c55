package tablefile

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"slices"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// Indexes into a dictionary are packed in groups of eight. Impala and fastparquet end a page after its last index, within a group.
// Other readers accept that and the library does not, so it gets a copy in which such pages are filled up. Where a page was whole,
// the zeros read as runs of no values.

// maxGroupBytes is the size of eight indexes of 32 bits.
const maxGroupBytes = 32

// padded returns an uncompressed copy of a Parquet file in which the pages of dictionary indexes end with zeros.
func padded(in io.ReaderAt, size int64, scratch *Scratch) (_ *io.SectionReader, err error) {
	defer recovered(&err)
	file, err := openParquet(in, size)
	if err != nil {
		return nil, err
	}
	const magic = "PAR1"
	footer := file.Metadata()
	start := scratch.size
	if err := scratch.write([]byte(magic)); err != nil {
		return nil, err
	}
	for _, group := range footer.RowGroups {
		for i := range group.Columns {
			if err := copyChunk(in, &group.Columns[i].MetaData, scratch, start); err != nil {
				return nil, err
			}
		}
	}
	encoded, err := thrift.Marshal(new(thrift.CompactProtocol), footer)
	if err == nil {
		err = scratch.write(append(binary.LittleEndian.AppendUint32(encoded, uint32(len(encoded))), magic...))
	}
	return io.NewSectionReader(scratch.file, start, scratch.size-start), cmp.Or(err, scratch.out.Flush())
}

// copyChunk appends the pages of a column chunk to the copy that begins at start, and makes chunk describe them there.
func copyChunk(in io.ReaderAt, chunk *format.ColumnMetaData, scratch *Scratch, start int64) error {
	pages := bufio.NewReader(io.NewSectionReader(in, cmp.Or(chunk.DictionaryPageOffset, chunk.DataPageOffset), chunk.TotalCompressedSize))
	headers := thrift.NewDecoder(new(thrift.CompactProtocol).NewReader(pages))
	from := scratch.size
	chunk.DictionaryPageOffset = 0
	chunk.DataPageOffset = from - start
	for values := int64(0); values < chunk.NumValues; {
		var header format.PageHeader
		if err := headers.Decode(&header); err != nil {
			return err
		}
		page, err := readPage(pages, &header, chunk.Codec)
		if err != nil {
			return err
		}
		v1, v2 := header.DataPageHeader.V, header.DataPageHeaderV2.V
		//lint:ignore SA1019 Impala and fastparquet write PLAIN_DICTIONARY
		if encoding := max(v1.Encoding, v2.Encoding); encoding == format.PlainDictionary || encoding == format.RLEDictionary {
			page = append(page, make([]byte, maxGroupBytes)...)
		}
		header.CRC = 0
		header.CompressedPageSize = int32(len(page))
		header.UncompressedPageSize = int32(len(page))
		encoded, err := thrift.Marshal(new(thrift.CompactProtocol), &header)
		if err := cmp.Or(err, scratch.write(encoded), scratch.write(page)); err != nil {
			return err
		}
		values += int64(v1.NumValues) + int64(v2.NumValues)
		if header.Type == format.DictionaryPage {
			chunk.DictionaryPageOffset = from - start
			chunk.DataPageOffset = scratch.size - start
		}
	}
	chunk.Codec = format.Uncompressed
	chunk.TotalCompressedSize = scratch.size - from
	chunk.TotalUncompressedSize = scratch.size - from
	return nil
}

// readPage returns a page uncompressed. checkPages has seen that the file has it.
func readPage(pages io.Reader, header *format.PageHeader, codec format.CompressionCodec) ([]byte, error) {
	if header.UncompressedPageSize > maxPageBytes {
		return nil, errors.New("a page is too large")
	}
	packed := make([]byte, header.CompressedPageSize)
	if _, err := io.ReadFull(pages, packed); err != nil {
		return nil, err
	}
	v2 := header.DataPageHeaderV2.V
	if codec == format.Uncompressed || v2.IsCompressed.Valid && !v2.IsCompressed.V {
		return packed, nil
	}
	levels := v2.DefinitionLevelsByteLength + v2.RepetitionLevelsByteLength // which are never compressed
	page, err := checkedCodec{parquet.LookupCompressionCodec(codec)}.Decode(make([]byte, header.UncompressedPageSize-levels), packed[levels:])
	return slices.Concat(packed[:levels], page), err
}
