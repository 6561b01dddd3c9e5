package convert

import "testing"

func TestShortFormsOfCredentialsAreWithheld(t *testing.T) {
	var known passwords
	if !known.secretArguments([]string{"--pw=abc"}) || known.secretArguments([]string{"--pwm=on"}) {
		t.Error("--pw= must count as a password, and --pwm= must not")
	}
	for value, want := range map[string]bool{"Basic abc": true, "https://hooks.example.org/T0/B0/abc": true, "a basic setup": false} {
		if got := known.secret("note", value); got != want {
			t.Errorf("%q: withheld is %t, want %t", value, got, want)
		}
	}
}
