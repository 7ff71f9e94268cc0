package io.millrace.storage.tier;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which parts leave a local disk that has less free space than {@code move_factor} asks for. The table that has most to give goes
 * first, with its oldest part: queries mostly read the new ones. Pure.
 */
record DiskPressure(long freeBytes, long totalBytes) {
    /** The parts of one table that could be moved. */
    record Offer(double moveFactor, List<PartFact> parts) {}

    private record Rest(double moveFactor, Deque<PartFact> oldestFirst, long bytes) {}

    boolean isBelow(double moveFactor) {
        return freeBytes < moveFactor * (double) totalBytes;
    }

    /** This disk when so many bytes have gone. */
    DiskPressure without(long bytes) {
        return new DiskPressure(freeBytes + bytes, totalBytes);
    }

    Set<PartId> choose(List<Offer> offers) {
        PriorityQueue<Rest> largestFirst = new PriorityQueue<>(Comparator.comparingLong(Rest::bytes).reversed());
        for (Offer offer : offers) {
            largestFirst.add(new Rest(offer.moveFactor(),
                    offer.parts()
                            .stream()
                            .sorted(Comparator.comparingLong(PartFact::minBlock))
                            .collect(Collectors.toCollection(ArrayDeque::new)),
                    offer.parts().stream().mapToLong(PartFact::sizeBytes).sum()));
        }
        Set<PartId> chosen = new HashSet<>();
        DiskPressure disk = this;
        while (!largestFirst.isEmpty()) {
            Rest table = largestFirst.remove();
            if (disk.isBelow(table.moveFactor()) && !table.oldestFirst().isEmpty()) {
                PartFact part = table.oldestFirst().removeFirst();
                chosen.add(part.partId());
                disk = disk.without(part.sizeBytes());
                largestFirst.add(new Rest(table.moveFactor(), table.oldestFirst(), table.bytes() - part.sizeBytes()));
            }
        }
        return chosen;
    }
}
