//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/test/brokers"
)

// A node has lost its disk, and chose itself as the leader of a new metadata store before the others reached it, who still have it as a member. Without what looks after it, its
// start fails again and again: its entries are those of other terms than theirs.
func TestANodeWhoseNewStoreContradictsTheOldOneJoins(t *testing.T) {
	takesLong(t)

	// The fault is a race with the node's start, so an attempt can miss it. Each attempt has its own cluster.
	const attempts = 4
	provoked := false
	for attempt := 1; attempt <= attempts && !provoked && !t.Failed(); attempt++ {
		t.Run(fmt.Sprint("attempt ", attempt), func(t *testing.T) {
			nodes := threeNodes(t, "4.3.6")
			started := startWithContradictingStore(t, nodes)

			select {
			case err := <-started:
				t.Logf("the stores do not contradict each other: the node started without help (%v)", err)
			case <-time.After(20 * time.Second):
				provoked = true
				wantWatchdogToRejoin(t, nodes[2], started)
			}
		})
	}

	if !provoked {
		t.Error("no attempt made the stores contradict each other")
	}
}

// startWithContradictingStore starts the third node with a new metadata store. The channel has the result of the start.
func startWithContradictingStore(t *testing.T, nodes []*brokers.Broker) <-chan error {
	t.Helper()
	lost := nodes[2]
	others := fmt.Sprintf("[list_to_atom(N ++ \"@localhost\") || N <- [%q, %q]]", nodes[0].Name, nodes[1].Name)

	// Their leader is one of a later term than any that the lost node gets to by itself.
	evaluate(t, nodes[0], `[begin
		{ok, Members, Leader} = ra:members({rabbitmq_metadata, node()}),
		ra:transfer_leadership(Leader, hd([M || {_, N} = M <- Members, M =/= Leader, lists:member(N, `+others+`)])), timer:sleep(500)
	end || _ <- lists:seq(1, 5)].`)
	_, err := lost.Run("rabbitmqctl", "-q", "stop_app")
	must(t, err)
	evaluate(t, lost, `[application:stop(A) || A <- [ra, khepri, osiris, mnesia]], Disk = rabbit_mnesia:dir(), ok = file:del_dir_r(Disk), ok = file:delete(Disk ++ "-feature_flags").`)
	// The others do not reach it while it chooses itself, three times: that gives entries of three terms.
	evaluate(t, lost, `[begin erlang:set_cookie(N, apart), erlang:disconnect_node(N) end || N <- `+others+`],
		[begin application:stop(ra), application:stop(khepri), rabbit_khepri:setup() end || _ <- lists:seq(1, 3)], application:stop(ra), application:stop(khepri).`)
	// They do once it leads the fourth, with what is written next, and only then RabbitMQ goes on with its start.
	evaluate(t, lost, `spawn(fun() ->
		State = fun() -> catch maps:get(state, ra:key_metrics({rabbitmq_metadata, node()})) end,
		Chosen = fun Chosen() -> State() =:= leader orelse begin erlang:yield(), Chosen() end end, Chosen(),
		Starts = [P || P <- processes(), {_, Calls} <- [process_info(P, current_stacktrace)], lists:any(fun({M, _, _, _}) -> lists:member(M, [rabbit, rabbit_db, rabbit_khepri, khepri_cluster]) end, Calls)],
		[erlang:suspend_process(P) || P <- Starts],
		[begin erlang:set_cookie(N, erlang:get_cookie()), net_kernel:connect_node(N) end || N <- `+others+`],
		Reached = fun Reached(N) -> State() =/= leader orelse begin erpc:call(hd(`+others+`), khepri, put, [rabbitmq_metadata, [warren_test], N]), timer:sleep(100), Reached(N + 1) end end, Reached(0),
		[erlang:resume_process(P) || P <- Starts]
	end).`)
	started := make(chan error, 1)
	go func() {
		out, err := lost.Run("rabbitmqctl", "-q", "start_app")
		if err != nil {
			err = fmt.Errorf("%w: %s", err, out)
		}
		started <- err
	}()

	return started
}

// wantWatchdogToRejoin starts the watchdog on a node whose start hangs, and checks that the node joins its cluster.
func wantWatchdogToRejoin(t *testing.T, lost *brokers.Broker, started <-chan error) {
	t.Helper()
	eventually(t, func() (bool, string) {
		got := evaluate(t, lost, `O = {rabbitmq_metadata, node()}, #{state := S} = ra:key_metrics(O), {S =/= leader, element(2, ra:members({local, O})) =:= [O]}.`)
		return got == "{true,true}", "its store does not follow another one that it does not know: " + got
	})
	evaluate(t, lost, nodeops.Watch(3*time.Second))
	logs(t, lost, "is to forget it")
	select {
	case err := <-started:
		if err != nil { // what the start was waiting for may have run out of time by then: the kubelet starts the node anew
			t.Logf("this start fails all the same: %v", err)
			must(t, lost.Kill())
			must(t, lost.Restart())
		}
	case <-time.After(4 * time.Minute):
		t.Fatal("the node does not start")
	}
	if got := evaluate(t, lost, "length(rabbit_nodes:list_running())."); got != "3" {
		t.Errorf("%s nodes run as one cluster, want 3", got)
	}
}
