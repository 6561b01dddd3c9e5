package main

import (
	"errors"
	"fmt"
	"go/ast"
	"slices"
	"strings"
)

const metricsIntro = `# Metrics

The operator exports these metrics in addition to controller-runtime's; [Monitoring](../operations/monitoring.md) describes the setup.
A value that the broker does not report has no series. QueuePolicy metrics are sums per cluster, so their cardinality does not grow with
the number of policies.

`

const metricPrefix = "warren_"

type metric struct {
	name, help string
	labels     []string
}

// metricsPage reads the source, so that a new collector needs no registration here. A test of the controllers compares the page with
// the metrics that they register.
func metricsPage(dirs ...string) (string, error) {
	files, err := parseTrees(dirs...)
	if err != nil {
		return "", err
	}
	var metrics []metric
	for _, file := range files {
		metrics = slices.Concat(metrics, directMetrics(file), helperMetrics(file))
	}
	if len(metrics) == 0 {
		return "", errors.New("no metric found")
	}
	slices.SortFunc(metrics, func(a, b metric) int { return strings.Compare(a.name, b.name) })
	page := metricsIntro + tableHead("Metric", "Labels", "Meaning")
	for _, m := range metrics {
		page += row(codes(m.name), codes(m.labels...), plain(m.help))
	}
	return page, nil
}

// directMetrics finds prometheus.NewX(Opts{Name: "warren_…", Help: "…"}, labels)
// and prometheus.NewDesc("warren_…", "…", labels, nil).
func directMetrics(file *ast.File) []metric {
	var found []metric
	for _, call := range nodes[*ast.CallExpr](file) {
		callee, ok := call.Fun.(*ast.SelectorExpr)
		if !ok || fmt.Sprint(callee.X) != "prometheus" || len(call.Args) == 0 {
			continue
		}
		m := metric{labels: labelsIn(call)}
		if callee.Sel.Name == "NewDesc" {
			m.name, m.help = literal(call.Args[0]), literal(call.Args[1])
		}
		for _, field := range nodes[*ast.KeyValueExpr](call.Args[0]) {
			switch fmt.Sprint(field.Key) {
			case "Name":
				m.name = literal(field.Value)
			case "Help":
				m.help = literal(field.Value)
			}
		}
		if strings.HasPrefix(m.name, metricPrefix) {
			found = append(found, m)
		}
	}
	return found
}

// helperMetrics finds the calls of helper := func(name, help string, labels ...string) { … "warren_kind_" + name … }.
func helperMetrics(file *ast.File) []metric {
	var found []metric
	for _, function := range nodes[*ast.FuncDecl](file) {
		helpers := helpersIn(function)
		for _, call := range nodes[*ast.CallExpr](function) {
			if helper, ok := helpers[fmt.Sprint(call.Fun)]; ok && len(call.Args) >= 2 {
				labels := slices.Concat(helper.labels, literals(call.Args[2:]))
				found = append(found, metric{helper.name + literal(call.Args[0]), literal(call.Args[1]), labels})
			}
		}
	}
	return found
}

// helpersIn maps the name of each helper to the prefix and labels that it adds.
func helpersIn(function *ast.FuncDecl) map[string]metric {
	helpers := map[string]metric{}
	for _, assign := range nodes[*ast.AssignStmt](function) {
		helper, ok := assign.Rhs[0].(*ast.FuncLit)
		if !ok {
			continue
		}
		for _, sum := range nodes[*ast.BinaryExpr](helper) {
			if prefix := literal(sum.X); strings.HasPrefix(prefix, metricPrefix) {
				helpers[fmt.Sprint(assign.Lhs[0])] = metric{name: prefix, labels: labelsIn(helper)}
			}
		}
	}
	return helpers
}

// labelsIn lists the elements of the []string literals below a node.
func labelsIn(root ast.Node) []string {
	var labels []string
	for _, list := range nodes[*ast.CompositeLit](root) {
		labels = append(labels, literals(list.Elts)...)
	}
	return labels
}
