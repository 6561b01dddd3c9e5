package main

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
)

var (
	commandList    = regexp.MustCompile(`(?m)^[\w ]*Commands:\n((?:  .*\n)+)`)
	globalFlags    = regexp.MustCompile(`(?m)^Global Flags:\n(?: .*\n)+`)
	trailingSpaces = regexp.MustCompile(`(?m)[ \t]+$`)
)

// cliPage is the help of every command that the binary lists, under both of its names.
func cliPage(binary string) (string, error) {
	page := "# Command-line reference\n\nThe flags of `kubectl warren` itself apply to all of its commands.\n"
	for _, name := range []string{"warren", "kubectl-warren"} {
		text, err := commandHelp(binary, []string{name})
		if err != nil {
			return "", err
		}
		page += text
	}
	return page, nil
}

// commandHelp renders a command, whose first word is the name that the binary is called by, and its subcommands.
func commandHelp(binary string, words []string) (string, error) {
	command := exec.Command(binary)
	command.Args = append(append([]string{}, words...), "--help")
	command.Env = []string{"HOME=~"} // defaults must not depend on the machine
	command.Stderr = os.Stderr
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", strings.Join(command.Args, " "), err)
	}
	help := string(output)
	if words[0] != "warren" {
		help = globalFlags.ReplaceAllString(help, "")
	}
	title := strings.Replace(strings.Join(words, " "), "kubectl-", "kubectl ", 1)
	level := strings.Repeat("#", min(len(words), 2)+1)
	text := fmt.Sprintf("\n%s %s\n\n```text\n%s\n```\n", level, title, strings.TrimSpace(trailingSpaces.ReplaceAllString(help, "")))
	for _, name := range subcommands(help) {
		more, err := commandHelp(binary, append(words[:len(words):len(words)], name))
		if err != nil {
			return "", err
		}
		text += more
	}
	return text, nil
}

func subcommands(help string) []string {
	var names []string
	for _, list := range commandList.FindAllStringSubmatch(help, -1) {
		for line := range strings.Lines(list[1]) {
			if name := strings.Fields(line)[0]; name != "help" && name != "completion" {
				names = append(names, name)
			}
		}
	}
	return names
}
