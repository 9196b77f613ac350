#!/bin/sh
# Removes from a host of the lab what an experiment leaves, wherever it was cut off.
systemctl stop 'lab-*' firewalld
systemctl reset-failed
systemctl start docker
docker ps -aq | xargs -r docker rm -f -v
awk '$1 == "small" { print $2 }' /proc/mounts | while read -r path; do umount -l "$path" || true; done
docker volume ls -q | xargs -r docker volume rm
iptables -F INPUT
iptables -F OUTPUT
iptables -t nat -F PREROUTING
rm -rf /opt/consul /var/lib/raftyard-baseline-* /var/lib/raftyard-moved-* /var/lib/raftyard-work-* /mnt/small /etc/firewalld/zones/public.xml
