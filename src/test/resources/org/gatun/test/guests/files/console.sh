# Runs the commands that arrive on the console, and prints the output and the exit status of each.
set +e
stty -echo
echo "ready for commands"
while read -r command; do
  echo "+ $command"
  eval "$command" </dev/null >/run/output 2>&1
  status=$?
  while read -r line || [ -n "$line" ]; do echo "command output: $line"; done </run/output
  echo "command status: $status"
done
