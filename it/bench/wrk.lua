-- The script with which S3Client.wrk of s3_load.py runs wrk. The last line of its output is the result, in JSON.
local targets, method, size, noise = {}, nil, 0, nil
local in_order, last = false, 0

function init(arguments)
  method, size, in_order = arguments[1], tonumber(arguments[3]), arguments[6] == "in-order"
  for line in io.lines(arguments[2]) do
    targets[#targets + 1] = line
  end
  math.randomseed(os.time())
  if method == "PUT" then
    noise = io.open("/dev/urandom", "rb"):read(size + tonumber(arguments[4]))
  end
  local pause_ms = tonumber(arguments[5])
  if pause_ms > 0 then
    -- With exponential pauses, the rate is the same from the first second on.
    function delay()
      return -math.log(1 - math.random()) * pause_ms
    end
  end
end

function request()
  local start = noise and math.random(#noise - size)
  last = in_order and last % #targets + 1 or math.random(#targets)
  return wrk.format(method, targets[last], nil, noise and noise:sub(start, start + size - 1))
end

function done(summary, latency)
  local e = summary.errors
  local errors = e.connect + e.read + e.write + e.timeout
  local line = '{"answers": %d, "refused": %d, "errors": %d, "bytes": %.0f, "seconds": %f, "p999_ms": %f}'
  local seconds, p999_ms = summary.duration / 1e6, latency:percentile(99.9) / 1e3
  print(line:format(summary.requests, e.status, errors, summary.bytes, seconds, p999_ms))
end
