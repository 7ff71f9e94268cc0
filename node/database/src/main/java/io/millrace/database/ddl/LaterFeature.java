package io.millrace.database.ddl;

import io.millrace.coordination.codec.FormatLevel;
import java.util.stream.Stream;

/**
 * Something in a statement that older nodes would refuse or misread.
 *
 * @param name as users know it
 * @param formatLevel the least level that has it
 */
record LaterFeature(String name, int formatLevel) {
    /** Empty for the first level. */
    static Stream<LaterFeature> since(int formatLevel, String name) {
        return formatLevel > FormatLevel.FIRST ? Stream.of(new LaterFeature(name, formatLevel)) : Stream.empty();
    }

    static Stream<LaterFeature> second(boolean isUsed, String name) {
        return isUsed ? Stream.of(new LaterFeature(name, FormatLevel.SECOND)) : Stream.empty();
    }

    static Stream<LaterFeature> third(boolean isUsed, String name) {
        return isUsed ? since(FormatLevel.THIRD, name) : Stream.empty();
    }

    static Stream<LaterFeature> fourth(boolean isUsed, String name) {
        return isUsed ? fourth(name) : Stream.empty();
    }

    static Stream<LaterFeature> fourth(String name) {
        return since(FormatLevel.FOURTH, name);
    }

    static Stream<LaterFeature> fifth(boolean isUsed, String name) {
        return isUsed ? fifth(name) : Stream.empty();
    }

    static Stream<LaterFeature> fifth(String name) {
        return since(FormatLevel.FIFTH, name);
    }

    /** For everything that no older level is known to have. */
    static Stream<LaterFeature> newest(boolean isUsed, String name) {
        return isUsed ? newest(name) : Stream.empty();
    }

    static Stream<LaterFeature> newest(String name) {
        return Stream.of(new LaterFeature(name, FormatLevel.CURRENT));
    }
}
