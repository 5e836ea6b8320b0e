module ledgerline

go 1.23
