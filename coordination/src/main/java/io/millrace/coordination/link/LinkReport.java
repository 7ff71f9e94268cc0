package io.millrace.coordination.link;

import java.util.List;

/**
 * What one node has found out about its links and itself.
 *
 * @param instanceId     the start of the process that has written it
 * @param unreachable    the nodes whose interserver port does not answer
 * @param silentBrokers  the brokers that lead its topic partitions and take no connection from it, as {@code host:port}
 * @param reachedBrokers those silent brokers of other nodes that take a connection from it
 * @param declinesWork whether it cannot take the work of others, because an operator has drained it or it has not been ready yet
 * @param isDrained      whether it has drained itself
 */
public record LinkReport(String instanceId, List<String> unreachable, List<String> silentBrokers,
        List<String> reachedBrokers, Disk disk, boolean declinesWork, boolean isDrained) {
    /** Whether the node's disk takes new rows. */
    public enum Disk {
        WELL, FULL, HANGING
    }

    public LinkReport {
        unreachable = unreachable.stream().sorted().toList();
        silentBrokers = silentBrokers.stream().sorted().toList();
        reachedBrokers = reachedBrokers.stream().sorted().toList();
    }

    public LinkReport drained(boolean drained) {
        return new LinkReport(instanceId, unreachable, silentBrokers, reachedBrokers, disk, declinesWork,
                drained);
    }
}
