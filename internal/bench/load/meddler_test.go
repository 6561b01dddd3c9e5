package load

import (
	"bufio"
	"encoding/binary"
	"io"
	"math/rand/v2"
	"net"
	"sync"
	"testing"
	"time"
)

// meddler is a proxy before a broker that loses, doubles, swaps and delays deliveries by a seeded plan, and keeps count. It
// must meet automatic acknowledgements, since it does not mend tags.
type meddler struct {
	listener net.Listener
	broker   string
	mu       sync.Mutex // of what follows, and of what is written to clients
	chance   *rand.Rand
	each     float64 // chance to be lost, and as much to be doubled and to be swapped
	lost     int64
	doubled  int64
	swapped  int64
	seen     int64
	// delays of which each delivery gets one, whatever the others get; delayed counts them.
	delays  []time.Duration
	delayed map[time.Duration]int64
	group   sync.WaitGroup
}

func meddle(t *testing.T, broker string, seed uint64, each float64, delays ...time.Duration) *meddler {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	m := &meddler{listener: listener, broker: broker, chance: rand.New(rand.NewPCG(seed, seed)), each: each, delays: delays, delayed: map[time.Duration]int64{}}
	m.group.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			m.group.Go(func() { m.join(client) })
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		m.group.Wait()
	})
	return m
}

func (m *meddler) join(client net.Conn) {
	defer client.Close()
	server, err := net.Dial("tcp", m.broker)
	if err != nil {
		return
	}
	defer server.Close()
	m.group.Go(func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	})
	in, out := bufio.NewReader(server), bufio.NewWriter(client)
	held := map[uint16][]byte{}    // channel: a delivery that waits for the next one
	partial := map[uint16][]byte{} // channel: method and header of a delivery
	for {
		frame, err := readFrame(in)
		if err != nil {
			m.flush(out)
			return
		}
		channel := binary.BigEndian.Uint16(frame[1:])
		body := frame[7 : len(frame)-1]
		switch {
		case frame[0] == frameMethod && len(body) > 4 && binary.BigEndian.Uint32(body) == classBasic<<16|methodDeliver,
			frame[0] == frameHeader && partial[channel] != nil:
			partial[channel] = append(partial[channel], frame...)
			continue
		case frame[0] == frameBody && partial[channel] != nil:
			whole := append(partial[channel], frame...)
			partial[channel] = nil
			m.pass(out, held, channel, whole)
		default:
			m.mu.Lock()
			_, _ = out.Write(frame)
			m.mu.Unlock()
		}
		if in.Buffered() == 0 {
			m.flush(out)
		}
	}
}

func (m *meddler) flush(out *bufio.Writer) {
	m.mu.Lock()
	defer m.mu.Unlock()
	_ = out.Flush()
}

func (m *meddler) pass(out *bufio.Writer, held map[uint16][]byte, channel uint16, whole []byte) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.seen++
	if len(m.delays) > 0 {
		d := m.delays[m.chance.IntN(len(m.delays))]
		m.delayed[d]++
		time.AfterFunc(d, func() {
			m.mu.Lock()
			defer m.mu.Unlock()
			_, _ = out.Write(whole)
			_ = out.Flush()
		})
		return
	}
	if before := held[channel]; before != nil {
		held[channel] = nil
		m.swapped++
		_, _ = out.Write(whole)
		_, _ = out.Write(before)
		return
	}
	switch p := m.chance.Float64(); {
	case len(whole) < 150: // a stranger's
	case p < m.each:
		m.lost++
		return
	case p < 2*m.each:
		m.doubled++
		_, _ = out.Write(whole)
	case p < 3*m.each && m.seen < 1500: // a later one might find nobody to swap with
		held[channel] = whole
		return
	}
	_, _ = out.Write(whole)
}

func readFrame(in *bufio.Reader) ([]byte, error) {
	head := make([]byte, 7)
	if _, err := io.ReadFull(in, head); err != nil {
		return nil, err
	}
	frame := append(head, make([]byte, binary.BigEndian.Uint32(head[3:])+1)...)
	_, err := io.ReadFull(in, frame[7:])
	return frame, err
}
