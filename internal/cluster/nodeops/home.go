package nodeops

import (
	"fmt"
)

// A script that prepares the home directory begins with NodeCookie or JobCookie. Each other part begins with its own separator.

// NodeCookie replaces the Erlang cookie of a node in one step.
func NodeCookie(source, target string) string {
	return render("node_cookie.sh", values{"SOURCE": source, "TARGET": target})
}

// JobCookie copies the Erlang cookie into the home directory of a Job.
func JobCookie(source, home string) string {
	return render("job_cookie.sh", values{"SOURCE": source, "HOME": home})
}

// InetFamily creates the configuration of Erlang's resolver.
func InetFamily(ipv6 bool, inetrc string) string {
	return "; " + render("inet_family.sh", values{"IPV6": fmt.Sprint(ipv6), "INETRC": inetrc})
}

// InternodeTLS writes the TLS options of the Erlang distribution to file.
func InternodeTLS(ca, certificate, key, file string) string {
	return "; " + render("internode_tls.sh", values{"CA": ca, "CERTIFICATE": certificate, "KEY": key, "FILE": file})
}

// Hosts makes Erlang resolve host to the pod's address without DNS. The environment variable lists the pod's addresses with commas between
// them, and those of the other IP family are left out.
func Hosts(host, variable string, ipv6 bool, hostsFile, inetrc string) string {
	pattern := "*.*"
	if ipv6 {
		pattern = "*:*"
	}
	return "\n" + render("hosts.sh", values{"HOST": host, "VARIABLE": variable, "PATTERN": pattern, "HOSTS_FILE": hostsFile, "INETRC": inetrc})
}

// InetConfig appends the value of an environment variable to the configuration of Erlang's resolver.
func InetConfig(variable, inetrc string) string {
	return "\n" + render("inet_config.sh", values{"VARIABLE": variable, "INETRC": inetrc})
}

// Limits is a rabbitmq-env.conf that sets the limits of open files and Erlang ports.
func Limits(openFiles, ports int64) string {
	return render("limits.sh", values{"OPEN_FILES": fmt.Sprint(openFiles), "PORTS": fmt.Sprint(ports)})
}

// WriteLimits writes a result of Limits to file.
func WriteLimits(limits, file string) string {
	return "\n" + render("write_limits.sh", values{"LIMITS": limits, "FILE": file})
}

// DataCheck writes prefix and the name of another node's data directory to the file report, and fails unless node has data too.
// If no node has data there, it writes empty. A platform without that file must not keep a new node from starting.
func DataCheck(directory, node, prefix, empty, report string) string {
	return "\n" + render("data_check.sh", values{"DIRECTORY": directory, "NODE": node, "PREFIX": prefix, "EMPTY": empty, "REPORT": report})
}

// RepairStreamIndexes removes an incomplete last record from each stream index of a stopped node. A volume snapshot or a power failure
// can leave one. RabbitMQ would remove it when it starts the replica, but it reads the index before that, fails, and never starts the
// replica. The script changes only files of format 1, which have a header of 8 bytes and records of 29 bytes.
func RepairStreamIndexes(directory, node string) string {
	return "\n" + render("stream_indexes.sh", values{"DIRECTORY": directory, "NODE": node})
}

// RepairStreamSegments shortens each stream segment of a stopped node that has only zeros after its header of 8 bytes. A volume snapshot
// or a power failure leaves such a file if the file system had recorded the size of the first messages, but not their contents.
func RepairStreamSegments(directory, node string) string {
	return "\n" + render("stream_segments.sh", values{"DIRECTORY": directory, "NODE": node})
}

// OwnVolume gives the files in directory to the user and group id. It skips the data of nodes other than node, which may belong to an
// installation that needs them back, and the directories of the storage itself.
func OwnVolume(directory, node string, id int64) string {
	return render("own_volume.sh", values{"DIRECTORY": directory, "NODE": node, "ID": fmt.Sprint(id)})
}

// PublicTLS installs an Erlang application without code in a directory of plugins. Its schema adds the keys PREFIX.APPLICATION.SETTING
// to rabbitmq.conf, which has none for Erlang's sni_hosts; advanced.config could only replace all TLS options of a listener at once.
func PublicTLS(directory, prefix, certificate, key string) string {
	return "\n" + render("public_tls.sh", values{"DIRECTORY": directory, "PREFIX": prefix, "CERTIFICATE": certificate, "KEY": key})
}
