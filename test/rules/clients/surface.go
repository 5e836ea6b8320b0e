// Prints the exported declarations of the packages in the given directories, one per line.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	for _, directory := range os.Args[1:] {
		paths, _ := filepath.Glob(filepath.Join(directory, "*.go"))
		for _, path := range paths {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
			if err != nil {
				panic(err)
			}
			if !strings.HasSuffix(path, "_test.go") && ast.FileExports(file) {
				ast.Inspect(file, func(node ast.Node) bool { return visit(file.Name.Name, node) })
			}
		}
	}
}

// visit prints a declaration, and reports whether the node may contain others.
func visit(pkg string, node ast.Node) bool {
	switch node := node.(type) {
	case *ast.FuncDecl:
		receiver := typesOf(node.Recv)
		if receiver == "" || ast.IsExported(strings.TrimPrefix(receiver, "*")) {
			name := strings.TrimPrefix(receiver+"."+node.Name.Name, ".")
			fmt.Printf("%s func %s(%s) (%s)\n", pkg, name, typesOf(node.Type.Params), typesOf(node.Type.Results))
		}
	case *ast.ValueSpec:
		for _, name := range node.Names {
			fmt.Println(pkg, "value", name)
		}
	case *ast.TypeSpec:
		structure, isStruct := node.Type.(*ast.StructType)
		if !isStruct {
			fmt.Println(pkg, "type", node.Name, types.ExprString(node.Type))
			break
		}
		fmt.Println(pkg, "type", node.Name, "struct")
		for _, field := range structure.Fields.List {
			if field.Names == nil {
				fmt.Println(pkg, "type", node.Name, "embeds", types.ExprString(field.Type))
			}
			for _, name := range field.Names {
				fmt.Printf("%s field %s.%s %s\n", pkg, node.Name, name, types.ExprString(field.Type))
			}
		}
	default:
		return true
	}
	return false
}

// typesOf omits the names of parameters, because callers do not depend on them.
func typesOf(fields *ast.FieldList) string {
	if fields == nil {
		return ""
	}
	var list []string
	for _, field := range fields.List {
		for range max(1, len(field.Names)) {
			list = append(list, types.ExprString(field.Type))
		}
	}
	return strings.Join(list, ", ")
}
