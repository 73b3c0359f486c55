package devhub

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	eventsPath  = "/hivehub/events"
	pushTimeout = 5 * time.Second
	// firstPushPause doubles up to maxPushPause between the tries of an event.
	firstPushPause = 100 * time.Millisecond
	maxPushPause   = 10 * time.Second
	// maxPushTries is how often an event is tried. The receiver's next poll gets the change anyway.
	maxPushTries = 12
	// maxQueued is the maximum number of queued events per target. The oldest is dropped, since any later event
	// triggers the same pull.
	maxQueued  = 1_024
	maxTargets = 32
)

// event is the body of a push.
type event struct {
	Type string `json:"type"`
	ID   string `json:"id"`
}

// pusher sends every event to every target, with a goroutine for each target.
type pusher struct {
	secret   tenancy.Secret
	faults   *faultSwitch
	now      func() time.Time
	logger   *slog.Logger
	client   *http.Client
	targets  []*target
	lifetime context.Context
	cancel   context.CancelFunc
	work     sync.WaitGroup
}

// target is an address and its queue.
type target struct {
	url  string
	wake chan struct{} // capacity 1

	mu    sync.Mutex
	queue []event // guarded by mu
	state PushState
}

// PushState is the state of pushes to an address.
type PushState struct {
	URL       string `json:"url"`
	Pending   int    `json:"pending"`
	Delivered uint64 `json:"delivered"`
	// Failed counts tries. GivenUp counts events after maxPushTries, Lost those dropped from a full queue or by a
	// simulated fault.
	Failed    uint64 `json:"failed"`
	GivenUp   uint64 `json:"given_up"`
	Lost      uint64 `json:"lost"`
	LastError string `json:"last_error,omitempty"`
}

func newPusher(addresses []string, secret tenancy.Secret, faults *faultSwitch, now func() time.Time, logger *slog.Logger) (*pusher, error) {
	if len(addresses) > maxTargets {
		return nil, fmt.Errorf("events can be sent to at most %d addresses", maxTargets)
	}
	if len(addresses) > 0 && len(secret.Reveal()) < hivehub.MinEventsSecret {
		return nil, fmt.Errorf("sending events requires a secret of at least %d bytes", hivehub.MinEventsSecret)
	}
	p := &pusher{
		secret: secret, faults: faults, now: now, logger: logger,
		client: &http.Client{
			Transport:     &http.Transport{MaxIdleConnsPerHost: 1, IdleConnTimeout: idleTimeout, MaxResponseHeaderBytes: maxHeader},
			Timeout:       pushTimeout,
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
	for _, address := range addresses {
		parsed, err := url.Parse(address)
		if err != nil || parsed.Scheme != "http" && parsed.Scheme != "https" || parsed.Host == "" || parsed.User != nil {
			return nil, fmt.Errorf("%q is not a valid address for events: expected http://host:port", address)
		}
		if parsed.Path == "" || parsed.Path == "/" {
			parsed.Path = eventsPath
		}
		p.targets = append(p.targets, &target{url: parsed.String(), wake: make(chan struct{}, 1)})
	}
	p.lifetime, p.cancel = context.WithCancel(context.Background())
	return p, nil
}

func (p *pusher) start() {
	for _, t := range p.targets {
		p.work.Go(func() {
			p.run(t)
		})
	}
}

// stop cancels all pushes and waits for them. The receivers' next polls get the remaining changes.
func (p *pusher) stop() {
	p.cancel()
	p.work.Wait()
	p.client.CloseIdleConnections()
}

// enqueue queues an event for every target without blocking.
func (p *pusher) enqueue(kind, id string) {
	plan := p.faults.plan()
	for _, t := range p.targets {
		if plan.drop {
			t.update(func(s *PushState) { s.Lost++ })
			continue
		}
		t.enqueue(event{kind, id}, plan)
	}
}

func (t *target) enqueue(e event, plan faultPlan) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if plan.reorder {
		t.queue = append([]event{e}, t.queue...)
	} else {
		t.queue = append(t.queue, e)
	}
	if plan.duplicate {
		t.queue = append(t.queue, e)
	}
	for len(t.queue) > maxQueued {
		t.queue = t.queue[1:]
		t.state.Lost++
	}
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

func (t *target) dequeue() (event, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.queue) == 0 {
		return event{}, false
	}
	first := t.queue[0]
	t.queue = t.queue[1:]
	return first, true
}

func (t *target) update(change func(s *PushState)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change(&t.state)
}

func (p *pusher) run(t *target) {
	for {
		for e, ok := t.dequeue(); ok; e, ok = t.dequeue() {
			p.deliver(t, e)
		}
		select {
		case <-t.wake:
		case <-p.lifetime.Done():
			return
		}
	}
}

// deliver sends an event until it is accepted or maxPushTries is reached.
func (p *pusher) deliver(t *target, e event) {
	pause := firstPushPause
	for range maxPushTries {
		p.faults.plan().wait(p.lifetime)
		err := p.push(t.url, e)
		if p.lifetime.Err() != nil {
			return
		}
		if err == nil {
			t.update(func(s *PushState) { s.Delivered++; s.LastError = "" })
			return
		}
		t.update(func(s *PushState) { s.Failed++; s.LastError = err.Error() })
		timer := time.NewTimer(pause)
		select {
		case <-timer.C:
		case <-p.lifetime.Done():
			timer.Stop()
			return
		}
		pause = min(2*pause, maxPushPause)
	}
	t.update(func(s *PushState) { s.GivenUp++ })
	p.logger.Warn("event not delivered: the receiver gets the change with its next poll", "url", t.url, "type", e.Type)
}

// push signs an event and sends it once, with a new nonce.
func (p *pusher) push(address string, e event) error {
	body, err := json.Marshal(e)
	if err != nil {
		return err
	}
	sent, err := http.NewRequestWithContext(p.lifetime, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return err
	}
	timestamp := strconv.FormatInt(p.now().Unix(), 10)
	nonce := randomID("n")
	sent.Header.Set("Content-Type", "application/json")
	sent.Header.Set(hivehub.HeaderTimestamp, timestamp)
	sent.Header.Set(hivehub.HeaderNonce, nonce)
	sent.Header.Set(hivehub.HeaderSignature, hivehub.SignEvent(p.secret, timestamp, nonce, body))
	got, err := p.client.Do(sent)
	if err != nil {
		return err
	}
	defer got.Body.Close() // everything needed has been read
	_, _ = io.Copy(io.Discard, io.LimitReader(got.Body, hivehub.MaxBody))
	if got.StatusCode < 200 || got.StatusCode > 299 {
		return fmt.Errorf("status %d", got.StatusCode)
	}
	return nil
}

func (p *pusher) status() []PushState {
	list := make([]PushState, 0, len(p.targets))
	for _, t := range p.targets {
		t.update(func(s *PushState) {
			s.URL = t.url
			s.Pending = len(t.queue)
			list = append(list, *s)
		})
	}
	return list
}
