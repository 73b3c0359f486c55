// Package embedding asks HTTP services for the embeddings of texts, in the format of OpenAI's /v1/embeddings.
//
// Only an operator chooses addresses, and redirects are not followed. Errors go to tenants, so they contain neither the
// address nor what the service said.
package embedding

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/codec/input"
)

// Bounds of one request.
const (
	batchSize    = 64
	maxTextBytes = 8000
	// maxBatchBytes keeps a request below OpenAI's limit of 300 000 tokens: a token has at least one byte.
	maxBatchBytes  = 250_000
	maxAnswerBytes = 16 << 20
	timeout        = 30 * time.Second
)

// Service is a service that an operator allows.
type Service struct {
	Name, URL, Model string
	// KeyFile has the bearer token; "" for none. It is read for each request, so that it can be replaced.
	KeyFile string
}

// Parse reads "NAME URL MODEL [KEY_FILE]".
func Parse(text string) (Service, error) {
	words := strings.Fields(text)
	if len(words) != 3 && len(words) != 4 {
		return Service{}, errors.New(`write each service as "NAME URL MODEL" or "NAME URL MODEL KEY_FILE"`)
	}
	if u, err := url.Parse(words[1]); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return Service{}, fmt.Errorf("the URL of %s must begin with http:// or https://", words[0])
	}
	words = append(words, "")
	return Service{words[0], words[1], words[2], words[3]}, nil
}

var client = &http.Client{
	Timeout:       timeout,
	Transport:     &http.Transport{IdleConnTimeout: time.Minute, MaxConnsPerHost: 32},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// Embed returns an embedding for each text. Of a long text, the beginning counts. Errors include [*StatusError] and ErrUnreachable.
func (s Service) Embed(ctx context.Context, texts []string) (all [][]float32, err error) {
	input := make([]string, len(texts))
	for i, text := range texts {
		text = strings.TrimSpace(text)
		input[i] = strings.ToValidUTF8(text[:min(len(text), maxTextBytes)], "")
		if input[i] == "" {
			return nil, errors.New("an empty text has no embedding")
		}
	}
	patience := maxWait
	for count := batchSize; len(input) > 0; {
		batch := firstBatch(input, count)
		some, err := s.ask(ctx, batch, &patience)
		switch status, answered := errors.AsType[*StatusError](err); {
		case answered && status.RejectsInput() && len(batch) > 1: // the service's limits may be lower than ours
			count = len(batch) / 2
		case err != nil:
			return nil, err
		default:
			all = append(all, some...)
			input = input[len(batch):]
		}
	}
	return all, nil
}

// firstBatch returns at most count texts that fit into one request.
func firstBatch(texts []string, count int) []string {
	room := maxBatchBytes
	for i, text := range texts {
		room -= len(text)
		if i == count || room < 0 {
			return texts[:i]
		}
	}
	return texts
}

func (s Service) request(ctx context.Context, texts []string) (*http.Request, error) {
	body, err := json.Marshal(map[string]any{"model": s.Model, "input": texts})
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.URL, bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("its URL is invalid")
	}
	request.Header.Set("Content-Type", "application/json")
	if s.KeyFile != "" {
		key, err := os.ReadFile(s.KeyFile)
		if err == nil {
			key, err = input.Decode(key)
		}
		if err != nil {
			return nil, errors.New("its key file cannot be read")
		}
		request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(key)))
	}
	return request, nil
}

var errAnswer = errors.New("its answer is not one embedding for each text")

func send(request *http.Request, count int) ([][]float32, error) {
	response, err := client.Do(request)
	if err != nil {
		return nil, ErrUnreachable
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, &StatusError{response.StatusCode, retryAfter(response.Header)}
	}
	var answer struct {
		Data []struct {
			Index     *int
			Embedding []float32
		}
	}
	if json.NewDecoder(io.LimitReader(response.Body, maxAnswerBytes)).Decode(&answer) != nil || len(answer.Data) != count {
		return nil, errAnswer
	}
	list := make([][]float32, count)
	for i, item := range answer.Data {
		if item.Index != nil {
			i = *item.Index
		}
		if i < 0 || i >= count || list[i] != nil || len(item.Embedding) == 0 {
			return nil, errAnswer
		}
		list[i] = item.Embedding
	}
	return list, nil
}
