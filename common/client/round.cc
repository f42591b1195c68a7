#include "common/client/round.h"

#include "common/pack/gzip_stream.h"

namespace quorate::client {
namespace {

struct Lookup {
  void finish(Result<std::vector<Address>> addresses) {
    if (done) std::exchange(done, nullptr)(std::move(addresses));
  }

  Timer end;
  Callback<void(Result<std::vector<Address>>)> done;
  std::unique_ptr<dial::NameLookup> call{};
};

// The limit on a response's size holds for its decompressed body too.
Result<http::Response> decompressed(Result<http::Response> response, std::size_t bytes_max) {
  if (!response || response->head.find("content-encoding") != "gzip") return response;
  const std::string packed = std::exchange(response->body, {});
  pack::Gunzip gunzip{[&body = response->body, bytes_max](std::string_view bytes) -> Status {
    if (body.size() + bytes.size() > bytes_max) {
      return Error{Code::resource_exhausted, "the response is too large"};
    }
    body += bytes;
    return {};
  }};
  Status read = gunzip.add(packed);
  if (read) read = gunzip.finish();
  if (!read) return read.error();
  return response;
}

}  // namespace

void Round::send(http::Origin server, http::ClientOptions options, http::Request request,
                 Callback<void(Result<http::Response>)> done) {
  http::Client client{loop_, std::move(server), std::move(options)};  // its call outlives it
  const http::Fetch::Limits limits{limits_.request_time, limits_.http_response_bytes};
  request.headers.push_back({"Accept-Encoding", "gzip"});  // /metrics shrinks to a tenth
  Callback<void(Result<http::Response>)> take =
      [limits, done = std::move(done)](Result<http::Response> response) mutable {
        done(decompressed(std::move(response), limits.bytes));
      };
  held_.push_back(std::make_shared<http::Fetch>(loop_, client, std::move(request), limits,
                                                counted(std::move(take))));
}

void Round::get(http::Origin server, http::ClientOptions options, std::string target,
                Callback<void(Result<http::Response>)> done) {
  send(std::move(server), std::move(options), {.target = std::move(target)}, std::move(done));
}

void Round::look_up(const Url& url, Callback<void(Result<std::vector<Address>>)> done) {
  const auto owned = std::make_shared<Lookup>(Lookup{Timer{loop_}, counted(std::move(done))});
  held_.push_back(owned);
  Lookup* const lookup = owned.get();
  if (url.is_unix()) {
    return lookup->end.set(std::chrono::seconds{0}, [lookup, url] {
      lookup->finish(std::vector<Address>{Address{url, url}});
    });
  }
  const std::string host{url.host_name()};
  lookup->end.set(limits_.lookup_time, [lookup, host] {
    lookup->finish(
        Error{Code::unavailable, "lookup " + host + ": no response", ConnectFailure::lookup});
  });
  lookup->call = dial::look_up(loop_, host, std::string{url.port()},
                               [lookup, url](const Result<dial::Addresses>& found) {
                                 if (!found) return lookup->finish(found.error());
                                 lookup->finish(addresses_of(url, *found));
                               });
}

void Round::wait(const std::function<bool()>& is_enough) {
  loop_.run_until([&] { return is_over() || (is_enough && is_enough()); });
}

}  // namespace quorate::client
