package load

import "testing"

func TestCPUModel(t *testing.T) {
	for text, want := range map[string]string{
		"processor\t: 0\nmodel name\t: Example CPU @ 2.00GHz\n\nprocessor\t: 1\nmodel name\t: Other\n": "Example CPU @ 2.00GHz",
		"processor\t: 0\nBogoMIPS\t: 243.75\nCPU implementer\t: 0x41\nCPU part\t: 0xd0c\n":             "ARM 0x41 0xd0c",
		"processor 0: version = FF\n": "",
		"":                            "",
	} {
		if got := cpuModel(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
	if here := ThisMachine(); here.Kernel == "" {
		t.Errorf("this machine is %+v", here)
	}
}
