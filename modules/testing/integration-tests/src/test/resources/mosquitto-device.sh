#!/bin/sh
# A device made of mosquitto's clients; see DeviceDayTest.
at="-h $1 -p $2"
home=home/$3
picture=$4

# Each program has a connection of its own, so the session comes first: it keeps what is sent before the device listens.
{
  mosquitto_sub $at -i "$3" -c -q 1 -t "$home/do" -E
  mosquitto_pub $at -q 1 -t "$home/do" -m "check yourself"
  mosquitto_sub $at -i "$3" -c -q 1 -t "$home/do" \
    --will-topic "$home/status" --will-payload offline --will-qos 1 --will-retain
} | while read -r order; do
  if [ -z "$awake" ]; then
    awake=yes
    mosquitto_pub $at -q 1 -r -t "$home/status" -m online
    for qos in 0 1 2; do mosquitto_pub $at -q "$qos" -t "$home/picture/$qos" -f "$picture"; done
  fi
  mosquitto_pub $at -q 1 -t "$home/done" -m "$order"
done
