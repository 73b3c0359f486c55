package client_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"

	"github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
)

// connect returns a client of a stand-in for a cluster, which sends the given responses in order.
func connect(responses ...string) (c *client.Client, stop func()) {
	queue := make(chan string, len(responses))
	for _, response := range responses {
		queue <- response
	}
	close(queue)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, <-queue) }))
	c, err := client.New(client.Config{Endpoints: []string{server.URL}})
	if err != nil {
		log.Fatal(err)
	}
	return c, server.Close
}

func ExampleNew() {
	c, err := client.New(client.Config{Endpoints: []string{"127.0.0.1:15474", "127.0.0.1:15484"}, APIKey: os.Getenv("NEXUS_API_KEY")})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()
	fmt.Println(c.Endpoints())
	// Output: [http://127.0.0.1:15474 http://127.0.0.1:15484]
}

func ExampleClient_Query() {
	c, stop := connect(`{"columns":["p","born"],"rows":[[{"id":0,"elementId":"n:0","labels":["Person"],"properties":{"name":"Ada"}},"1815-12-10"]]}`)
	defer stop()

	result, err := c.Query(context.Background(), "MATCH (p:Person {name: $name}) RETURN p, p.born AS born", client.Params{"name": "Ada"})
	if err != nil {
		log.Fatal(err)
	}
	for _, record := range result.Records {
		var person client.Node
		var born client.Date
		if err := record.Scan(&person, &born); err != nil {
			log.Fatal(err)
		}
		fmt.Println(person.Labels, person.Properties["name"], born)
	}
	// Output: [Person] Ada 1815-12-10
}

func ExampleClient_Stream() {
	c, stop := connect("{\"columns\":[\"n\"]}\n[1]\n[2]\n{\"summary\":{}}\n")
	defer stop()

	rows, err := c.Stream(context.Background(), "UNWIND range(1, 2) AS n RETURN n", nil)
	if err != nil {
		log.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
		fmt.Println(client.Get[int](rows.Record(), "n"))
	}
	if err := rows.Err(); err != nil {
		log.Fatal(err)
	}
	// Output:
	// 1 <nil>
	// 2 <nil>
}

func ExampleClient_ExecuteWrite() {
	c, stop := connect(`{"id":"x"}`, `{"columns":[],"rows":[]}`, `{"bookmark":"nxb_1","stats":{"properties_set":1}}`)
	defer stop()

	ctx := context.Background()
	commit, err := c.ExecuteWrite(ctx, client.TxOptions{Locks: true}, func(tx *client.Tx) error {
		_, err := tx.Query(ctx, "MATCH (a:Account {id: $id}) SET a.balance = a.balance + 10", client.Params{"id": 7})
		return err
	})
	switch {
	case err == nil:
		fmt.Println("properties set:", commit.Stats.PropertiesSet)
	case client.ErrorCode(err) == types.CodeUnknownOutcome:
		fmt.Println("read the balance before trying again")
	default:
		fmt.Println("nothing was applied:", err)
	}
	// Output: properties set: 1
}
