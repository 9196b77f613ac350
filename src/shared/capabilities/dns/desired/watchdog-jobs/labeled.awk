# Prints the first and the latest start among the containers that ask to be registered, by the rules of the registrar's mapping.ts.
# Each line has a container's start, its labels and its variables, the last two as JSON. Variables count if `variables` is 1.
BEGIN { is_set = (variables == 1 ? "(\":\"|=)" : "\":\"") "[^\"]" }

# JSON contains no tab, so that can mark the start of a setting.
{
  text = $0
  gsub(/(\[|[{,])"SERVICE_/, "\t", text)
  text = tolower(text)
}

text ~ /\tignore(":"|=)[^"]/ || text ~ /[{,]"com[.]docker[.]compose[.]oneoff":"true"/ { next }

text ~ ("\t([0-9]+_)?(name|tags|check_(https?|tcp|grpc|ttl|script|cmd))" is_set) {
  if (first == "" || $1 < first) first = $1
  if ($1 > latest) latest = $1
}

END { if (latest != "") print first, latest }
