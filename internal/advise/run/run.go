// Package run is what warren advise and kubectl warren advise share: flags, output and exit codes.
package run

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/base/output"
)

// The exit codes other than 0.
const (
	CodeFindings = 1
	CodeUsage    = 2
	CodeFailed   = 3
)

// Help is the common part of both commands' help.
const Help = `It only reads, for the duration of --sample. Run it under typical load, because most client rules need traffic.
Findings are ranked, and each has its evidence, a remedy and its benefit.
What the broker does not report, or reports late, is listed as not checked.

Exit codes: 0 no finding reaches --fail-on; 1 one does; 2 wrong arguments; 3 the cluster could not be read, or the report not written.`

// Exit is an error with an exit code.
type Exit struct {
	Code int
	Err  error
}

func (e Exit) Error() string {
	if e.Err == nil {
		return ""
	}
	return report.Printable(e.Err.Error()) // it can quote the broker
}

// ExitCode is the code that the process ends with.
func (e Exit) ExitCode() int { return e.Code }

// WithCode gives an error a code, unless it has one.
func WithCode(code int, err error) error {
	if err == nil || errors.As(err, &Exit{}) {
		return err
	}
	return Exit{code, err}
}

const (
	// minSample spans two of the broker's default statistics intervals.
	minSample = 10 * time.Second
	maxSample = 10 * time.Minute
	never     = "never"
)

// Flags are those of both commands.
type Flags struct {
	sample               time.Duration
	output, html, failOn string
}

// Add adds the flags to a command whose Args and RunE are set, and gives each of its errors an exit code.
func (f *Flags) Add(command *cobra.Command) {
	flags := command.Flags()
	flags.DurationVar(&f.sample, "sample", 30*time.Second, "time between the first and the last reading, from 10s to 10m")
	flags.StringVarP(&f.output, "output", "o", output.Text, "text, json or yaml")
	flags.StringVar(&f.html, "html", "", "also write the report to this file, as one HTML page")
	flags.StringVar(&f.failOn, "fail-on", string(advise.Warning),
		"least severity that gives exit code 1: critical, warning, notice or never")
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return WithCode(CodeUsage, err) })
	args, run := command.Args, command.RunE
	command.Args = func(command *cobra.Command, given []string) error {
		if err := args(command, given); err != nil {
			return WithCode(CodeUsage, err)
		}
		return WithCode(CodeUsage, f.validate())
	}
	command.RunE = func(command *cobra.Command, given []string) error { return WithCode(CodeFailed, run(command, given)) }
}

func (f *Flags) validate() (err error) {
	if f.output, err = output.Parse(f.output); err != nil {
		return err
	}
	switch {
	case f.sample < minSample || f.sample > maxSample:
		return fmt.Errorf("--sample %s is out of range: use %s to %s", f.sample, minSample, maxSample)
	case f.failOn != never && !slices.Contains(advise.Severities, advise.Severity(f.failOn)):
		return fmt.Errorf("--fail-on %q is unknown: use critical, warning, notice or never", f.failOn)
	case f.html == "":
		return nil
	}
	if info, err := os.Stat(f.html); err == nil && info.IsDir() {
		return fmt.Errorf("--html %q is a directory: name a file", f.html)
	}
	if info, err := os.Stat(filepath.Dir(f.html)); err != nil || !info.IsDir() {
		return fmt.Errorf("--html %q: the directory does not exist", f.html)
	}
	return nil
}

// Run samples the cluster and writes the report.
func (f *Flags) Run(command *cobra.Command, sampler sample.Sampler, target advise.Target) error {
	fmt.Fprintf(command.ErrOrStderr(), "Sampling the cluster for %s...\n", f.sample)
	observation, err := sampler.Observe(command.Context(), f.sample)
	if err != nil {
		return err
	}
	result := advise.Evaluate(observation, target)
	if err := f.write(command, result); err != nil {
		return err
	}
	if f.failOn != never && result.Reaches(advise.Severity(f.failOn)) {
		return Exit{Code: CodeFindings}
	}
	return nil
}

func (f *Flags) write(command *cobra.Command, result advise.Report) (err error) {
	text := report.Text(result)
	if f.output != output.Text {
		if text, err = report.JSON(result); err == nil {
			text, err = output.As(f.output, text)
		}
		if err != nil {
			return err
		}
	}
	if _, err := command.OutOrStdout().Write(text); err != nil || f.html == "" {
		return err
	}
	page, err := report.HTML(result)
	if err != nil {
		return err
	}
	return os.WriteFile(f.html, page, 0o644)
}
