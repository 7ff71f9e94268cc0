package io.millrace.values.type.time;

import java.util.List;

/** The words in times: English names of months and days, whole or short, and the few zones ClickHouse knows. */
final class TimeWords {
    /** What {@link #zoneHours} gives for another word. */
    static final int NO_ZONE = Integer.MIN_VALUE;

    private static final List<String> MONTHS = List.of("january", "february", "march", "april", "may", "june", "july",
            "august", "september", "october", "november", "december");
    private static final List<String> DAYS = List.of("monday", "tuesday", "wednesday", "thursday", "friday",
            "saturday", "sunday");
    /** Short forms of more than three letters. ClickHouse has none of them. */
    private static final List<String> LONGER = List.of("sept", "tues", "thur", "thurs");

    private TimeWords() {}

    /** 1 to 12, or 0 if the word is no month. */
    static int month(byte[] b, int from, int endExclusive) {
        return indexOf(MONTHS, b, from, endExclusive) + 1;
    }

    static boolean isDay(byte[] b, int from, int endExclusive) {
        return indexOf(DAYS, b, from, endExclusive) >= 0;
    }

    /** Hours east of UTC. */
    static int zoneHours(byte[] b, int p) {
        String word = "" + (char) (b[p] & 0x5F) + (char) (b[p + 1] & 0x5F) + (char) (b[p + 2] & 0x5F);
        return switch (word) {
            case "UTC", "GMT" -> 0;
            case "MSK" -> 3;
            case "MSD" -> 4;
            default -> NO_ZONE;
        };
    }

    private static int indexOf(List<String> names, byte[] b, int from, int end) {
        int length = end - from;
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (begins(name, b, from, length)) {
                return length == 3 || length == name.length() || LONGER.contains(name.substring(0, length)) ? i : -1;
            }
        }
        return -1;
    }

    private static boolean begins(String name, byte[] b, int from, int length) {
        boolean isSame = length <= name.length();
        for (int i = 0; isSame && i < length; i++) {
            isSame = (b[from + i] | 0x20) == name.charAt(i);
        }
        return isSame;
    }
}
