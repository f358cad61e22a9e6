package io.covey.management.rebalance;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides how many connections each node closes during one rebalance. Pure, and not thread-safe.
 *
 * <p>The broker cannot choose where a client reconnects, so the plan is a feedback loop. It closes a <em>wave</em> of
 * connections on the nodes above the mean, waits for the clients to reconnect, and measures the effect.
 */
final class RebalancePlan {
    /** The length of a wave, which bounds the number of clients that are offline together. */
    private static final int WAVE_STEPS = 5;

    private static final long RECONNECT_TIMEOUT_MILLIS = 120_000;

    /** Progress is evaluated after this many closes per node. A random load balancer sends as many to each node. */
    private static final int SAMPLE_PER_NODE = 10;

    /** The required progress, as a fraction of what a random load balancer achieves. */
    private static final double PROGRESS_MIN = 0.2;

    /** One in this many closed connections may stay away, because clients also leave for other reasons. */
    private static final int CLOSES_PER_LOSS = 100;

    private final int rate;
    private final int initialTotal;
    private final Map<String, Integer> surplus = new TreeMap<>();
    private RebalanceState state = RebalanceState.RUNNING;
    private int closedTotal;
    private int notReturned;
    private int waveSize;
    private int waveRemaining;
    private int totalBeforeWave;
    private long lastCloseMillis;
    private int sampleSize;
    private Distribution beforeSample;
    private double bestImbalance;
    private int samplesWithoutProgress;

    /** @param rate the maximum number of closes per step */
    RebalancePlan(int rate, Distribution initial) {
        this.rate = rate;
        this.initialTotal = initial.total();
        this.beforeSample = initial;
        this.bestImbalance = initial.imbalance();
        startWave(initial);
    }

    RebalanceState state() {
        return state;
    }

    /** Returns how many connections the cluster had lost at the last step, but at most the number of closes. */
    int notReturned() {
        return notReturned;
    }

    /** Ends the rebalance, unless it has already ended. */
    void stop(RebalanceState reason) {
        if (state == RebalanceState.RUNNING) {
            state = reason;
        }
    }

    /** Returns the number of connections that each node must close now. Call it at most once per second. */
    Map<String, Integer> step(Distribution now, long nowMillis) {
        notReturned = Math.max(0, Math.min(closedTotal, initialTotal - now.total()));
        if (state == RebalanceState.RUNNING && waveRemaining == 0) {
            awaitReconnects(now, nowMillis);
        }
        Map<String, Integer> closes = new TreeMap<>();
        for (int i = 0; i < rate && waveRemaining > 0 && state == RebalanceState.RUNNING; i++) {
            String fullest = Collections.max(surplus.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            surplus.merge(fullest, -1, Integer::sum);
            closes.merge(fullest, 1, Integer::sum);
            waveRemaining--;
            closedTotal++;
            lastCloseMillis = nowMillis;
        }
        return closes;
    }

    private void awaitReconnects(Distribution now, long nowMillis) {
        int offline = totalBeforeWave - now.total();
        // Clients that stay away also even out the nodes, so an even distribution alone is no success.
        boolean lacksClients = now.isBalanced() && notReturned > closedTotal / CLOSES_PER_LOSS;
        if ((offline > waveSize / 10 || lacksClients) && nowMillis - lastCloseMillis < RECONNECT_TIMEOUT_MILLIS) {
            return;
        }
        if (offline > waveSize / 2 || lacksClients) {
            stop(RebalanceState.CLIENTS_OFFLINE);
        } else {
            startWave(now);
        }
    }

    private void startWave(Distribution now) {
        if (now.isBalanced()) {
            stop(RebalanceState.BALANCED);
            return;
        }
        if (sampleSize >= SAMPLE_PER_NODE * now.connections().size() && !evaluateSample(now)) {
            stop(RebalanceState.CLIENTS_RETURN);
            return;
        }
        now.connections().keySet().forEach(node -> surplus.put(node, now.surplus(node)));
        waveSize = Math.min(
                rate * WAVE_STEPS,
                surplus.values().stream().mapToInt(Integer::intValue).sum());
        waveRemaining = waveSize;
        totalBeforeWave = now.total();
        sampleSize += waveSize;
    }

    /** Returns whether it is worth continuing, and starts the next sample. */
    private boolean evaluateSample(Distribution now) {
        int nodes = now.connections().size();
        double required = PROGRESS_MIN * sampleSize / nodes;
        boolean moved = now.gainSince(beforeSample) >= required;
        beforeSample = now;
        sampleSize = 0;
        if (bestImbalance - now.imbalance() >= required) {
            bestImbalance = now.imbalance();
            samplesWithoutProgress = 0;
            return true;
        }
        // A client that tries a list of nodes in order may pass all other nodes before it reaches the empty one.
        return moved && ++samplesWithoutProgress < nodes;
    }
}
