package io.millrace.values.type.dynamic;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.TypeTraits;

/** Packs a text as the first member of a Variant that reads all of it. Owned by one thread. */
final class VariantPacker {
    enum Notation {
        BARE, JSON, SQL, ESCAPED
    }

    private record Member(MemberKind kind, MemberPacker packer, ValueReader reader) {}

    private final Member[] members;

    VariantPacker(VariantType type, FormatSettings settings) {
        // Not the decoder's context: the text itself may lie in its scratch space.
        ReadContext context = new ReadContext(settings.with(FormatSetting.INPUT_FORMAT_INTEGER_OVERFLOW, "error"));
        context.tellsWhy = false;
        this.members = MemberKind.inOrder(type).stream().map(member -> {
            MemberPacker packer = new MemberPacker(member);
            return new Member(MemberKind.of(member), packer,
                    TypeTraits.withoutLowCardinality(member).newReader(context, packer.begin()));
        }).toArray(Member[]::new);
    }

    /** False, with nothing written, if no member takes the text. Members that it does not suit are asked last. */
    boolean tryPack(Notation notation, byte[] b, int from, int end, ByteSink out) {
        boolean isQuoted = from < end
                && (notation == Notation.JSON && b[from] == '"' || notation == Notation.SQL && b[from] == '\'');
        for (int round = 0; round < 2; round++) {
            for (Member member : members) {
                if (member.kind.suits(b, from, end, isQuoted) == (round == 0)
                        && tryRead(member, notation, b, from, end)) {
                    member.packer.end(out);
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean tryRead(Member member, Notation notation, byte[] b, int from, int end) {
        member.packer.begin();
        try {
            return end == switch (notation) {
                case BARE -> member.reader.bare(b, from, end);
                case JSON -> member.reader.json(b, from, end);
                case SQL -> member.reader.quoted(b, from, end);
                case ESCAPED -> member.reader.escaped(b, from, end);
            };
        } catch (ParseFailure e) {
            return false; // the next member may take it
        }
    }
}
