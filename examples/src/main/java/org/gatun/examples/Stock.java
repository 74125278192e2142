package org.gatun.examples;

import java.util.HashMap;
import java.util.Map;
import org.gatun.Gatun;
import org.gatun.ReplicaOptions;
import org.gatun.coordination.Codec;
import org.gatun.coordination.TypedReplica;
import org.gatun.coordination.TypedStateMachine;

/** A state machine whose commands, results and snapshots are records: a stock that never sells more than it has. */
public final class Stock implements TypedStateMachine<Stock.Command, Stock.Result, Stock.State> {
    /** A change of the stock. */
    public sealed interface Command {}

    /** Adds items. */
    public record Add(String item, int count) implements Command {}

    /** Removes one item, if any is left. */
    public record Sell(String item) implements Command {}

    /** Whether a command has changed the stock, and how many items are left. */
    public record Result(boolean isAccepted, int left) {}

    /** The number of each item. */
    public record State(Map<String, Integer> counts) {}

    private Map<String, Integer> counts = new HashMap<>();

    @Override
    public Result apply(final long index, final Command command) {
        return switch (command) {
            case Add(String item, int count) -> new Result(true, counts.merge(item, count, Math::addExact));
            case Sell(String item)
            when counts.getOrDefault(item, 0) > 0 -> new Result(true, counts.merge(item, -1, Integer::sum));
            case Sell _ -> new Result(false, 0);
        };
    }

    @Override
    public State snapshot() {
        return new State(counts);
    }

    @Override
    public void restore(final State snapshot) {
        counts = new HashMap<>(snapshot.counts());
    }

    /** Starts this node's replica. */
    public static TypedReplica<Command, Result> start(final Gatun gatun, final ReplicaOptions options) {
        return TypedReplica.start(
                gatun,
                "stock",
                new Stock(),
                options,
                Codec.json(Command.class),
                Codec.json(Result.class),
                Codec.json(State.class));
    }

    /** Adds two apples once every node runs this program, and then tries to sell one each second. */
    public static void main(final String[] arguments) throws InterruptedException {
        try (Gatun gatun = Gatun.connect();
                TypedReplica<Command, Result> stock = start(gatun, ReplicaOptions.defaults())) {
            stock.replica().initialize();
            stock.submit(new Add("apple", 2));
            while (true) {
                System.out.println(stock.submit(new Sell("apple")));
                Thread.sleep(1000);
            }
        }
    }
}
