package io.millrace.formats.capnproto;

import io.millrace.formats.capnproto.schema.CapnField;
import io.millrace.formats.capnproto.schema.CapnStruct;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import java.util.List;

/** Moves one value between a struct and a column. The steps here lead through the message, and end in a {@link CapnScalar}. */
interface CapnStep {
    /** Appends the value. For NULL it appends nothing and returns false. */
    boolean read(CapnInput in, CapnPlace at, TypedInput to);

    void write(Column column, int row, CapnOutput out, CapnPlace at);

    /** Follows a pointer to a struct. */
    record Inside(int pointer, CapnStruct struct, CapnStep inner, CapnPlace place) implements CapnStep {
        @Override
        public boolean read(CapnInput in, CapnPlace at, TypedInput to) {
            in.struct(at, pointer, place);
            return inner.read(in, place, to);
        }

        @Override
        public void write(Column column, int row, CapnOutput out, CapnPlace at) {
            out.struct(at, pointer, struct, place);
            inner.write(column, row, out, place);
        }
    }

    /** A member of a union. It is NULL while another one is set. Only a union of a value and Void is written. */
    record Choice(int tagOffsetBits, int tag, CapnStep inner) implements CapnStep {
        @Override
        public boolean read(CapnInput in, CapnPlace at, TypedInput to) {
            return in.bits(at, tagOffsetBits, Short.SIZE) == tag && inner.read(in, at, to);
        }

        @Override
        public void write(Column column, int row, CapnOutput out, CapnPlace at) {
            out.putBits(at, tagOffsetBits, Short.SIZE, column.isNull(row) ? 1 - tag : tag);
            if (!column.isNull(row)) {
                inner.write(column, row, out, at);
            }
        }
    }

    /** A list, for an Array or a Map. */
    record Elements(CapnField list, CapnStep element, CapnPlace place) implements CapnStep {
        @Override
        public boolean read(CapnInput in, CapnPlace at, TypedInput to) {
            TypedInput elements = to.beginList();
            in.list(at, list.offset(), list.type().element(), place);
            for (int i = 0; i < place.elementCount; i++) {
                if (!element.read(in, place, elements)) {
                    elements.putNull();
                }
                place.nextElement();
            }
            to.endList();
            return true;
        }

        @Override
        public void write(Column column, int row, CapnOutput out, CapnPlace at) {
            ArrayColumn array = (ArrayColumn) Cells.plain(column);
            int first = array.startAt(Cells.plainRow(column, row));
            int count = array.endAt(Cells.plainRow(column, row)) - first;
            out.list(at, list.offset(), list.type().element(), count, place);
            if (place.elementCount != count) {
                throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH, "The arrays for the list " + list.name()
                        + " have " + place.elementCount + " and " + count + " elements");
            }
            for (int i = 0; i < count; i++) {
                element.write(array.elements(), first + i, out, place);
                place.nextElement();
            }
        }
    }

    /** Fields of the current struct, for a Tuple. */
    record Members(List<CapnStep> members) implements CapnStep {
        @Override
        public boolean read(CapnInput in, CapnPlace at, TypedInput to) {
            for (int i = 0; i < members.size(); i++) {
                if (!members.get(i).read(in, at, to.field(i))) {
                    to.field(i).putNull();
                }
            }
            to.endRecord();
            return true;
        }

        @Override
        public void write(Column column, int row, CapnOutput out, CapnPlace at) {
            TupleColumn tuple = (TupleColumn) Cells.plain(column);
            for (int i = 0; i < members.size(); i++) {
                members.get(i).write(tuple.elements().get(i), Cells.plainRow(column, row), out, at);
            }
        }
    }
}
