package io.covey.payload;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import java.util.List;
import java.util.Locale;

/** The Protobuf schema of Sparkplug B, without its extensions. It is built here, so that the build needs no protoc. */
final class SparkplugSchema {
    private static final String SCALARS = "uint32 int_value, uint64 long_value, float float_value, double double_value,"
            + " bool boolean_value, string string_value";

    static final ProtobufFormat PAYLOAD = payloadOf(
            message("Payload", "uint64 timestamp, Metric[] metrics, uint64 seq, string uuid, bytes body"),
            message(
                    "Metric",
                    "string name, uint64 alias, uint64 timestamp, uint32 datatype, bool is_historical,"
                            + " bool is_transient, bool is_null, MetaData metadata, PropertySet properties, " + SCALARS
                            + ", bytes bytes_value, DataSet dataset_value, Template template_value"),
            message(
                    "MetaData",
                    "bool is_multi_part, string content_type, uint64 size, uint64 seq, string file_name,"
                            + " string file_type, string md5, string description"),
            message("PropertySet", "string[] keys, PropertyValue[] values"),
            message("PropertySetList", "PropertySet[] propertyset"),
            message(
                    "PropertyValue",
                    "uint32 type, bool is_null, " + SCALARS
                            + ", PropertySet propertyset_value, PropertySetList propertysets_value"),
            message("DataSet", "uint64 num_of_columns, string[] columns, uint32[] types, Row[] rows"),
            message("Row", "DataSetValue[] elements"),
            message("DataSetValue", SCALARS),
            message(
                    "Template",
                    "string version, Metric[] metrics, Parameter[] parameters, string template_ref, bool is_definition"),
            message("Parameter", "string name, uint32 type, " + SCALARS));

    private SparkplugSchema() {}

    private static ProtobufFormat payloadOf(DescriptorProto... messages) {
        FileDescriptorSet.Builder set = FileDescriptorSet.newBuilder();
        set.addFileBuilder().setName("sparkplug_b.proto").addAllMessageType(List.of(messages));
        return ProtobufFormat.parse(set.build().toByteArray()).ofType("Payload");
    }

    /** Builds a message whose fields are numbered from 1. Those that end with {@code _value} form a oneof. */
    private static DescriptorProto message(String name, String fields) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(name);
        if (fields.contains(SCALARS)) {
            message.addOneofDeclBuilder().setName("value");
        }
        for (String declaration : fields.split(", ", -1)) {
            String[] words = declaration.replace("[]", "").split(" ", 2);
            FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder()
                    .setName(words[1])
                    .setNumber(message.getFieldCount() + 1)
                    .setLabel(declaration.contains("[]") ? Label.LABEL_REPEATED : Label.LABEL_OPTIONAL);
            if (Character.isUpperCase(words[0].charAt(0))) {
                field.setType(FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName(words[0]);
            } else {
                field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + words[0].toUpperCase(Locale.ROOT)));
            }
            message.addField(words[1].endsWith("_value") ? field.setOneofIndex(0) : field);
        }
        return message.build();
    }
}
