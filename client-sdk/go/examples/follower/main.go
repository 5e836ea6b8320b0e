//go:build ignore

// Follower copies each leg of the log into PostgreSQL exactly once. Any number of replicas can run. Restart one that
// exits. The build constraint keeps the database driver out of the client's dependencies: remove it from your copy.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"strings"

	_ "github.com/lib/pq"

	"ledgerline"
)

const (
	advance = "UPDATE follower SET log_offset = $1, place = $2 WHERE log_offset < $1"
	insert  = "INSERT INTO legs VALUES ($1, $2, $3, $4)"
)

func main() {
	ctx := context.Background()
	ledger := must(ledgerline.New(ledgerline.Config{URLs: strings.Split(os.Getenv("LEDGERLINE_HTTP"), ",")}))
	// A pool would reconnect unnoticed, even to a promoted standby that lacks the latest commits.
	db := must(must(sql.Open("postgres", os.Getenv("DATABASE_URL"))).Conn(ctx))
	params := &ledgerline.TailParams{OnRetry: func(err error) { log.Print(err) }}
	check(db.QueryRowContext(ctx, "SELECT coalesce(place, '') FROM follower").Scan(&params.After))
	for entry, err := range ledger.Tail(params).All(ctx) {
		check(err)
		tx := must(db.BeginTx(ctx, nil))
		if must(must(tx.Exec(advance, entry.Offset, entry.Place)).RowsAffected()) == 1 {
			for _, leg := range entry.Legs {
				must(tx.Exec(insert, entry.Offset, leg.From, leg.To, leg.Amount.String()))
			}
		}
		check(tx.Commit())
	}
}

// check exits after an error. The database then rolls back the open transaction.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
