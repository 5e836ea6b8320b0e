// Compares the Go client with a bare net/http loop. The README of the suite specifies its protocol.
package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"ledgerline"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func withClient(ctx context.Context, client *ledgerline.Client, prefix string, size int) {
	if size == 1 {
		must(client.Transfer(ctx, prefix+"0", ledgerline.Transfer{From: "cards", To: "shop", Amount: ledgerline.Units(1)}))
		return
	}
	items := make([]ledgerline.BatchTransfer, size)
	for i := range items {
		items[i] = ledgerline.BatchTransfer{Key: prefix + strconv.Itoa(i), From: "cards", To: "shop", Amount: ledgerline.Units(1)}
	}
	for _, result := range client.TransferMany(ctx, items) {
		must(result.Receipt, result.Err)
	}
}

func bare(url, prefix string, size int) {
	type transfer struct {
		Key    string `json:"key,omitempty"`
		From   string `json:"from"`
		To     string `json:"to"`
		Amount string `json:"amount"`
	}
	path, body := "/v1/transfers", any(transfer{"", "cards", "shop", "1"})
	if size > 1 {
		items := make([]transfer, size)
		for i := range items {
			items[i] = transfer{prefix + strconv.Itoa(i), "cards", "shop", "1"}
		}
		path, body = "/v1/transfer-batches", map[string]any{"transfers": items}
	}
	request := must(http.NewRequest(http.MethodPost, url+path, bytes.NewReader(must(json.Marshal(body)))))
	request.Header.Set("Content-Type", "application/json")
	if size == 1 {
		request.Header.Set("Idempotency-Key", prefix+"0")
	}
	response := must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	if err := json.Unmarshal(must(io.ReadAll(response.Body)), new(any)); err != nil || response.StatusCode != http.StatusOK {
		log.Fatalln(response.Status, err)
	}
}

func main() {
	ctx, url := context.Background(), os.Args[1]
	client := must(ledgerline.New(ledgerline.Config{URLs: []string{url}}))
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		if words[0] == "statement" {
			count := 0
			for line, err := range client.Statement(ctx, words[1], nil) {
				must(line, err)
				count++
			}
			fmt.Println(count)
			continue
		}
		size, start := must(strconv.Atoi(words[3])), time.Now()
		for call := range must(strconv.Atoi(words[2])) {
			if prefix := fmt.Sprintf("%s-%d-", words[1], call); words[0] == "client" {
				withClient(ctx, client, prefix, size)
			} else {
				bare(url, prefix, size)
			}
		}
		fmt.Println(time.Since(start).Seconds())
	}
}
