package confman

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

type Problem struct {
	Code, Detail, Version string
	Retryable             bool
}

func (p *Problem) Error() string { return p.Code + ": " + p.Detail }

type Client struct {
	URLs      []string
	Key       string
	Transport http.RoundTripper
	node      atomic.Uint32
	lock      sync.Mutex
	token     string
}

func (c *Client) Put(namespace, key, value string) (token string, err error) {
	body, _ := json.Marshal(map[string]string{"value": value})
	err = c.Request("PUT", url.PathEscape(namespace)+"/config/"+url.PathEscape(key), string(body), "", new(any))
	return c.merge("", ""), err
}

func (c *Client) Read(namespace, token string, values any) error {
	return c.Request("GET", url.PathEscape(namespace)+"/resolved?format=json&plain=true", "", token, values)
}

func (c *Client) merge(token, refused string) string {
	c.lock.Lock()
	defer c.lock.Unlock()
	seen := map[string]string{}
	for _, match := range regexp.MustCompile(`([^,]*?)\d+:\d+`).FindAllStringSubmatch(c.token+","+token, -1) {
		// Terms never fall, so a later element is longer, or sorts later.
		if next, last := match[0], seen[match[1]]; next != refused && cmp.Or(len(next)-len(last), cmp.Compare(next, last)) > 0 {
			seen[match[1]] = next
		}
	}
	c.token = strings.Join(slices.Sorted(maps.Values(seen)), ",")
	return cmp.Or(c.token, "0:0")
}

func (c *Client) Request(method, path, body, token string, answer any) (failure error) {
	header := http.Header{"Authorization": {"Bearer " + c.Key}, "Content-Type": {"application/json"},
		"Idempotency-Key": {rand.Text()}, "X-Confman-Max-Wait": {"2s"},
		"X-Confman-Min-Version": {c.merge("", "") + "," + cmp.Or(token, "0:0")}}
	client := http.Client{Transport: c.Transport, Timeout: 5 * time.Second}
	for node, start := c.node.Load(), time.Now(); time.Since(start) < 30*time.Second; node++ {
		request, err := http.NewRequest(method, c.URLs[int(node)%len(c.URLs)]+"/api/v1/namespaces/"+path, strings.NewReader(body))
		if err != nil {
			return err
		}
		request.Header = header
		response, err := client.Do(request)
		if failure = err; err == nil {
			text, err := io.ReadAll(response.Body)
			response.Body.Close()
			c.node.Store(node + uint32(strings.Count(response.Header.Get("X-Confman-Replica"), ";stale")))
			if c.merge(response.Header.Get("X-Confman-Token"), ""); err == nil && response.StatusCode < 300 {
				return json.Unmarshal(text, answer)
			}
			problem := &Problem{Detail: response.Status, Retryable: true}
			if failure = problem; json.Unmarshal(text, problem) == nil && !problem.Retryable {
				c.merge("", problem.Version)
				break
			}
		}
		time.Sleep(200 * time.Millisecond)
	}
	return failure
}
