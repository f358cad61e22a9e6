package io.covey.api.binding;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Makes Jackson replace or omit the fields that have {@link PayloadData}. */
final class PayloadFilter extends ValueSerializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription.Supplier type, List<BeanPropertyWriter> fields) {
        List<BeanPropertyWriter> kept = new ArrayList<>();
        for (BeanPropertyWriter field : fields) {
            PayloadData data = field.getAnnotation(PayloadData.class);
            if (data == null) {
                kept.add(field);
            } else if (field.getType().hasRawClass(String.class)) {
                field.assignSerializer(new Replacement(data.value()));
                kept.add(field);
            }
        }
        return kept;
    }

    private static final class Replacement extends ValueSerializer<Object> {
        private final String text;

        Replacement(String text) {
            this.text = text;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializationContext context) {
            out.writeString(value.equals("") ? "" : text);
        }
    }
}
