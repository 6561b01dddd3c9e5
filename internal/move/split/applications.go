package split

// The limits of what a plan lists. Blockers are found among all applications.
const (
	MostApplications = 1000
	MostNames        = 20
)

// Applications are the clients of a live source. They do not enter the hash of a plan.
type Applications struct {
	// Unknown is why the broker did not report them, or not what they do.
	Unknown string        `json:"unknown,omitempty"`
	List    []Application `json:"list,omitempty"`
	// More is how many are not listed.
	More int `json:"more,omitempty"`
}

// Application is the connections to a vhost that have the same identity.
type Application struct {
	Identity
	VHost       string `json:"vhost"`
	Connections int    `json:"connections"`
	// Consumes, Polls and Calls name queues, and PublishesTo exchanges.
	Consumes    Activity `json:"consumes"`
	Polls       Activity `json:"polls"`
	PublishesTo Activity `json:"publishesTo"`
	Calls       Activity `json:"calls"`
	// Afterwards are the clusters that it has to use after the split. It is empty if that is unknown, or if Anywhere is true.
	Afterwards []string `json:"afterwards,omitempty"`
	// Anywhere: it is known to do nothing but publish, and relays carry its messages from every cluster.
	Anywhere bool `json:"anywhere,omitempty"`
	// Recommended is the cluster on which the fewest of its sampled messages cross. It is set only if Afterwards is empty.
	Recommended string `json:"recommended,omitempty"`
	// Services are the class Services that it should use.
	Services []string `json:"services,omitempty"`
	// Sends is nil unless it published during a sample.
	Sends *Sending `json:"sends,omitempty"`
}

// Activity is one thing that an application may do.
type Activity struct {
	// Does is nil if the broker does not report it.
	Does *bool `json:"does,omitempty"`
	// Names of its objects, as far as they are known. More is how many are not listed.
	Names []string `json:"names,omitempty"`
	More  int      `json:"more,omitempty"`
	// Inferred: the broker does not report the objects, and Names are all that it may be.
	Inferred bool `json:"inferred,omitempty"`
}
