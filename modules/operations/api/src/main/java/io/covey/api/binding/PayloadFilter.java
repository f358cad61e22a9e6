package io.covey.api.binding;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Makes Jackson replace or omit the fields that have {@link PayloadData}. */
final class PayloadFilter extends BeanSerializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription type, List<BeanPropertyWriter> fields) {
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

    private static final class Replacement extends JsonSerializer<Object> {
        private final String text;

        Replacement(String text) {
            this.text = text;
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeString(value.equals("") ? "" : text);
        }
    }
}
