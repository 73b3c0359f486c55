package client

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	apiclient "github.com/hivellm/nexus/api/client"
)

// maxEventBytes bounds one event of a stream.
const maxEventBytes = 16 << 20

// doEvents sends a request whose response is either a stream of events, which go to each, or a body, which it returns.
func (c *Client) doEvents(ctx context.Context, request apiclient.Request, each func(event []byte)) (answer []byte, err error) {
	response, err := c.api.Open(ctx, request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
		err = readEvents(response.Body, each)
	} else {
		answer, err = io.ReadAll(http.MaxBytesReader(nil, response.Body, maxAnswerBytes))
	}
	if err != nil {
		return nil, &Interrupted{err}
	}
	return answer, nil
}

// readEvents calls each with the data of every event of a stream. A node writes the data of an event on one line.
func readEvents(stream io.Reader, each func(event []byte)) error {
	lines := bufio.NewScanner(stream)
	lines.Buffer(nil, maxEventBytes)
	for lines.Scan() {
		if data, found := bytes.CutPrefix(lines.Bytes(), []byte("data:")); found {
			each(bytes.TrimSpace(data))
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read the response: %w", err)
	}
	return nil
}
