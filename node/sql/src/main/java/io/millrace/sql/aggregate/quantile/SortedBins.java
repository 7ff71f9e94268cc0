package io.millrace.sql.aggregate.quantile;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/** Positive weights by integer key, in the order of the keys. Owned by one thread. */
final class SortedBins {
    private int[] keys = new int[2];
    private double[] weights = new double[2];
    private int count;

    void add(int key, double weight) {
        if (weight == 0) {
            return;
        }
        int at = Arrays.binarySearch(keys, 0, count, key);
        if (at >= 0) {
            weights[at] += weight;
            return;
        }
        at = -at - 1;
        if (count == keys.length) {
            keys = Arrays.copyOf(keys, Allowance.grownLength(count, 0, 12));
            weights = Arrays.copyOf(weights, keys.length);
        }
        System.arraycopy(keys, at, keys, at + 1, count - at);
        System.arraycopy(weights, at, weights, at + 1, count - at);
        keys[at] = key;
        weights[at] = weight;
        count++;
    }

    void merge(SortedBins other) {
        for (int i = 0; i < other.count; i++) {
            add(other.keys[i], other.weights[i]);
        }
    }

    int count() {
        return count;
    }

    int key(int index) {
        return keys[index];
    }

    double weight(int index) {
        return weights[index];
    }

    double total() {
        return Arrays.stream(weights, 0, count).sum();
    }

    /** The first key up to which the weights reach the threshold, or else the last. There is at least one. */
    int keyReaching(double threshold) {
        double sum = 0;
        for (int i = 0; i < count; i++) {
            sum += weights[i];
            if (sum >= threshold) {
                return keys[i];
            }
        }
        return keys[count - 1];
    }

    long sizeBytes() {
        return 56 + 12L * keys.length;
    }
}
