# A device with Eclipse Paho's client for Python; see DeviceDayTest.
import sys

import paho.mqtt.client as mqtt

host, port, name, picture = sys.argv[1:]
home = "home/" + name


def obey(client, userdata, message):
    client.publish(home + "/done", message.payload, 1)


# Version 1 of the library, which Debian 12 has, knows one form of callbacks only.
forms = [mqtt.CallbackAPIVersion.VERSION2] if hasattr(mqtt, "CallbackAPIVersion") else []
client = mqtt.Client(*forms, client_id=name, clean_session=False)
client.will_set(home + "/status", "offline", 1, retain=True)
client.on_message = obey
client.connect(host, int(port))
# As in many a script, nothing of this waits for CONNACK.
client.publish(home + "/status", "online", 1, retain=True)
client.subscribe(home + "/do", 1)
client.publish(home + "/do", "check yourself", 1)
with open(picture, "rb") as file:
    pixels = file.read()
for qos in 0, 1, 2:
    client.publish(home + "/picture/" + str(qos), pixels, qos)
client.loop_forever()
