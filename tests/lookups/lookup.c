/*
 * Usage: lookup ROUNDS|/LOG PAUSE_MS NAME[:PORT]...
 *
 * Resolves each name once per round with the C library's getaddrinfo. Each lookup prints one line with its start in milliseconds since
 * the epoch, its duration in microseconds, the name, the outcome, and the addresses. lookup.go prints the same format.
 *
 * With a port, an HTTP request follows the lookup. With the path of a log, the program appends to that file until it is killed. Each lookup
 * then has its own thread, so that a slow one does not lower the rate, and is first logged as pending.
 */
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static long long microseconds(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

static const char *outcome(int error) {
  if (error == 0) return "found";
  if (error == EAI_NONAME) return "not-found";
  return error == EAI_AGAIN ? "try-again" : "error";
}

/* Requests a file from one of the addresses, without trying another. The choice is random, because the libraries sort them. */
static int responds(const struct addrinfo *found) {
  const struct addrinfo *chosen = found;
  for (int count = 1; found != NULL; found = found->ai_next)
    if (random() % count++ == 0) chosen = found;
  static const char request[] = "GET /passwd HTTP/1.0\r\n\r\n";
  char response[13] = "";
  struct timeval patience = {2, 0};
  int connection = socket(chosen->ai_family, SOCK_STREAM, 0);
  setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  if (connect(connection, chosen->ai_addr, chosen->ai_addrlen) == 0 && send(connection, request, strlen(request), MSG_NOSIGNAL) > 0)
    recv(connection, response, sizeof response - 1, MSG_WAITALL);
  close(connection);
  return strstr(response, " 200") != NULL;
}

static void look_up(const char *query, long long at) {
  char name[256] = "", port[6];
  int has_port = sscanf(query, "%255[^:]:%5s", name, port) == 2;
  struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *found = NULL;
  long long began = microseconds(CLOCK_MONOTONIC);
  int error = getaddrinfo(name, has_port ? port : NULL, &hints, &found);
  const char *result = error == 0 && has_port && !responds(found) ? "no-response" : outcome(error);
  flockfile(stdout);
  printf("%lld %lld %s %s", at, microseconds(CLOCK_MONOTONIC) - began, query, result);
  if (error == 0) {
    for (struct addrinfo *each = found; each != NULL; each = each->ai_next) {
      char address[64];
      if (getnameinfo(each->ai_addr, each->ai_addrlen, address, sizeof address, NULL, 0, NI_NUMERICHOST) == 0)
        printf(" %s", address);
    }
    freeaddrinfo(found);
  }
  putchar('\n');
  funlockfile(stdout);
}

static void *announce_and_look_up(void *query) {
  long long at = microseconds(CLOCK_REALTIME) / 1000;
  printf("%lld 0 %s pending\n", at, (char *)query);
  look_up(query, at);
  return NULL;
}

static int keep_looking_up(const char *log, struct timespec pause, char **queries) {
  if (freopen(log, "a", stdout) == NULL) {
    perror(log);
    return 1;
  }
  setvbuf(stdout, NULL, _IOLBF, 0);
  srandom(microseconds(CLOCK_REALTIME));
  for (;; nanosleep(&pause, NULL))
    for (char **query = queries; *query != NULL; query++) {
      pthread_t thread;
      if (pthread_create(&thread, NULL, announce_and_look_up, *query) != 0) return 1;
      pthread_detach(thread);
    }
}

int main(int argc, char **argv) {
  if (argc < 4) {
    fputs("Usage: lookup ROUNDS|/LOG PAUSE_MS NAME[:PORT]...\n", stderr);
    return 2;
  }
  int rounds = atoi(argv[1]), pause_ms = atoi(argv[2]);
  struct timespec pause = {pause_ms / 1000, pause_ms % 1000 * 1000000L};
  if (argv[1][0] == '/') return keep_looking_up(argv[1], pause, argv + 3);
  for (int round = 0; round < rounds; round++) {
    for (int index = 3; index < argc; index++) look_up(argv[index], microseconds(CLOCK_REALTIME) / 1000);
    if (pause_ms == 0) continue;
    fflush(stdout);
    nanosleep(&pause, NULL);
  }
  return 0;
}
