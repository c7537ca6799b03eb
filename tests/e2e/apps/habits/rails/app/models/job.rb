class Job < ActiveRecord::Base
  establish_connection :queue
end
